/** A program that never yields. */
for (;;);
