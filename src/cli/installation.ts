/** True in a checkout, false in an installed package, which holds only `dist`. */
export const isCheckout = !new URL('../', import.meta.url).pathname.endsWith('/dist/');
