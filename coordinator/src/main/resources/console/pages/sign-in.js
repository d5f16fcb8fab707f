/** The sign-in page. The token is entered once per tab and discarded when the tab closes. */

import * as api from '../api.js'
import { html, nothing } from '../lit.js'
import { live } from '../live.js'
import { unquoted } from '../pasted.js'

export default ({ paint, signedIn }) => {
  let refusal = null
  const why = () => refusal ?? live.refusal

  async function submit(event) {
    event.preventDefault()
    const token = new FormData(event.target).get('token').trim()
    // The browser would refuse to send some of these characters in a header.
    if (!/^[!-~]+$/.test(token)) {
      refusal = 'That is not a token: it contains spaces, curly quotes or other characters beyond ASCII. Paste the token alone.'
      paint()
      return
    }
    api.keepToken(token)
    try {
      // Unlike most reads, this one needs no leader. The feed then checks the role.
      await api.cluster()
      refusal = null
      signedIn()
    } catch (problem) {
      api.forgetToken()
      const quoted = token === unquoted(token) ? '' : ' Paste it without the quotes.'
      refusal = problem.status === 401 ? `This cluster does not know that token.${quoted}` : problem.message
      paint()
    }
  }

  return {
    title: () => 'Sign in',
    view: () => html`
    <form class="sign-in" @submit=${submit}>
      <h1>Sign in</h1>
      <p>This cluster requires a token. Get one from its administrator: tokens are configured on the nodes, under
        <code>concordat.security</code>. To change something you need an operator’s.</p>
      <label class="field">Token
        <input name="token" type="password" required autocomplete="off" autofocus spellcheck="false">
        <span class="hint">It is stored in this tab only, until you close the tab.</span>
      </label>
      ${why() ? html`<p class="problem" role="alert">${why()}</p>` : nothing}
      <button class="primary">Sign in</button>
    </form>`,
  }
}
