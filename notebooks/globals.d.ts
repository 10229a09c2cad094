/** Types for the Notebook Kit globals that the lessons' cells use. */

/** A control of @observablehq/inputs: an element with a value, which fires `input` events. */
interface Control<T> extends HTMLElement {
  value: T;
}

/** Creates a control that selects one of several values. */
type ChoiceControlFactory = <T>(
  choices: readonly T[],
  options: {
    readonly label: string;
    readonly value?: T;
    readonly format?: (choice: T) => string;
  },
) => Control<T>;

declare const Inputs: {
  range(
    extent: readonly [number, number],
    options: { readonly label: string; readonly value: number; readonly step: number },
  ): Control<number>;
  toggle(options: { readonly label: string; readonly value?: boolean }): Control<boolean>;
  select: ChoiceControlFactory;
  radio: ChoiceControlFactory;
};

/** Shows a control and returns its value. Cells that use the value run again when it changes. */
declare function view<T>(control: Control<T>): T;
/** Shows a value below the cell. */
declare function display(value: Node | string): void;
