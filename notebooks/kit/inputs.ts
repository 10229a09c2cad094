/** The controls that cells can use. The label of Observable's range names only its number field, not its slider. */
import * as inputs from '@observablehq/inputs';

export const controls: typeof Inputs = {
  ...inputs,
  range(extent, options) {
    const control = inputs.range(extent, options);
    control.querySelector('[type=range]')?.setAttribute('aria-label', `${options.label} (slider)`);
    return control;
  },
};
