/** The only module that imports the template library. Templates escape all interpolated values. */
export { html, svg, nothing, render } from '/console/lit/lit-html.js'
export { repeat } from '/console/lit/directives/repeat.js'
export { keyed } from '/console/lit/directives/keyed.js'
