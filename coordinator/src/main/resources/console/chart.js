/** Small SVG charts of the last few minutes, with text labels. */

import { html, svg, nothing } from './lit.js'

const HEIGHT = 56
/** The time spans of a chart. With one fixed span, a node that has just started would show an almost empty chart. */
const WIDTHS = { 60: '1 min ago', 120: '2 min ago', 300: '5 min ago' }

/** Rounds up to a round number, because an axis that changes every second is unreadable. */
export function ceiling(value) {
  if (value <= 5) {
    return 5
  }
  const unit = 10 ** Math.floor(Math.log10(value))
  return [1, 2, 5, 10].map(step => step * unit).find(step => step >= value)
}

/** Returns the SVG path segments of the values; a missing value breaks the line. */
function line(values, top, width) {
  let pen = 'M'
  return values.map((value, at) => {
    if (value === undefined || value === null) {
      pen = 'M'
      return ''
    }
    const point = `${pen}${at + width - values.length + 1} ${(HEIGHT - 1 - value / top * (HEIGHT - 4)).toFixed(1)}`
    pen = 'L'
    return point
  }).join('')
}

/**
 * Renders a chart.
 * @param label description for screen readers
 * @param series of `{values, tone, area?}`, one value per second, the newest last
 * @param unit of the axis
 */
export function chart(label, series, unit = '') {
  const seconds = series[0].values.length
  const width = Number(Object.keys(WIDTHS).find(wide => seconds <= wide) ?? seconds)
  const top = ceiling(Math.max(0, ...series.flatMap(one => one.values.filter(Number.isFinite))))
  return html`
    <figure class="chart">
      <p>${top.toLocaleString()}${unit}</p>
      <svg viewBox="0 0 ${width} ${HEIGHT}" preserveAspectRatio="none" role="img" aria-label=${label}>
        <path class="grid" d="M0 3H${width}M0 ${HEIGHT - 1}H${width}"/>
        ${series.map(({ values, tone, area }) => {
          const path = line(values, top, width)
          const left = width - values.length + 1
          return svg`
            ${area && values.length ? svg`<path class="area ${tone}" d="${path}V${HEIGHT - 1}H${left}Z"/>` : nothing}
            <path class="stroke ${tone}" d=${path}/>`
        })}
      </svg>
      <figcaption><span>${WIDTHS[width]}</span><span>now</span></figcaption>
    </figure>`
}
