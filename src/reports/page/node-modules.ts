/** The modules of Node that writing a page needs. They are not imported, so that the renderers bundle for a browser. */

export const nodeCrypto = (): typeof import('node:crypto') =>
  process.getBuiltinModule('node:crypto');
export const nodeZlib = (): typeof import('node:zlib') => process.getBuiltinModule('node:zlib');
