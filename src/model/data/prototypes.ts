/** Recognises plain objects of any realm. Under Jest, `structuredClone` returns those of another one. */

export function hasPlainPrototype(object: object): boolean {
  const prototype: object | null = Object.getPrototypeOf(object);
  return prototype === Object.prototype || prototype === null || isForeignRoot(prototype);
}

/** Whether this is the `Object.prototype` of another realm. Any other prototype could hold data that a state would omit. */
function isForeignRoot(prototype: object): boolean {
  if (Object.getPrototypeOf(prototype) !== null) return false;
  const owner: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  return (
    typeof owner === 'function' &&
    owner.prototype === prototype &&
    Function.prototype.toString.call(owner) === String(Object)
  );
}
