/** In a checkout the code can change without the version. A package holds only `dist`. */
export const isCheckout = !new URL('../', import.meta.url).pathname.endsWith('/dist/');
