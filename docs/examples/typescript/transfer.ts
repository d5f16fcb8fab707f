// Moves money between two services in one transaction, with types that are generated from the API description:
//   npm ci && npm run build
//   node build/transfer.js COORDINATOR-URL DEBIT-URL CREDIT-URL AMOUNT
// It posts {"amount": …} to both URLs. The exit code is 0 only if the transfer is committed.
import type { components, operations } from './build/api.js'

type Json<T> = T extends { content: { 'application/json': infer Body } } ? Body : never
type Input<Id extends keyof operations> = Json<NonNullable<operations[Id]['requestBody']>>
type Output<Id extends keyof operations> = Json<operations[Id]['responses'][keyof operations[Id]['responses']]>
type Problem = components['schemas']['Problem']

const [coordinator, from, to, amount] = process.argv.slice(2)
if (amount === undefined) {
  throw new Error('usage: transfer.js COORDINATOR-URL DEBIT-URL CREDIT-URL AMOUNT')
}

async function post(url: string, body: unknown, headers: Record<string, string> = {}): Promise<Response> {
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...headers },
    body: JSON.stringify(body),
    redirect: 'manual',
  })
  if (!response.ok) {
    const problem = (await response.json().catch(() => ({}))) as Partial<Problem>
    throw new Error(`${url} responded ${response.status}. ${problem.detail ?? ''}`)
  }
  return response
}

async function request<Id extends keyof operations>(path: string, body: Input<Id>): Promise<Output<Id>> {
  return (await (await post(new URL(`/v1/transactions${path}`, coordinator).href, body)).json()) as Output<Id>
}

const { transaction, context } = await request<'begin'>('', { name: 'transfer', timeout: 'PT30S' })
const counted = new Set<string>()

// A success counts only if the service has kept the call for this transaction. A repeated value comes from a cache.
async function call(url: string, body: unknown): Promise<void> {
  if (context === undefined) {
    throw new Error('The coordinators return no context. Upgrade all of them.')
  }
  const decision = (await post(url, body, { 'Concordat-Transaction': context })).headers.get('Concordat-Call') ?? ''
  if (/^(undone|failed)/.test(decision)) {
    throw new Error(`The call to ${url} has failed, although its status is a success.`)
  }
  if (!decision.startsWith(`kept;transaction="${transaction}"`) || counted.has(decision)) {
    throw new Error(`The call to ${url} did not participate, so its write may remain. Does that service have a current starter?`)
  }
  counted.add(decision)
}

try {
  await call(to, { amount })
  await call(from, { amount: `-${amount}` })
} catch (failure) {
  await request<'abort'>(`/${transaction}/abort`, { reason: String(failure) })
  throw failure
}
const status: components['schemas']['TransactionStatus'] = (await request<'commit'>(`/${transaction}/commit`, { calls: counted.size })).status
console.log(transaction, status)
