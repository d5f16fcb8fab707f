/**
 * Clients that generate load, and the checkers that verify their recorded histories. They depend only on the public
 * API, not on the injected faults.
 *
 * <p>After each round the faults are healed, and the oracle verifies that:
 *
 * <ul>
 *   <li>nothing is prepared, unfinished or a {@code hazard} after 30 s, and all nodes have caught up;
 *   <li>no session is left in a transaction, no admission place is taken, and each bank commits a new transfer;
 *   <li>each transfer with an unknown outcome gets a final response when it is repeated with its key;
 *   <li>the databases contain each acknowledged transfer once and no other, and the balances match them;
 *   <li>no consistent read of the total was wrong;
 *   <li>each transaction's history is linearizable;
 *   <li>a stub participant received only the decision, and every commit that it waits for.
 * </ul>
 *
 * <p>The file {@code history.edn} has the operations {@code begin}, {@code enlist}, {@code commit}, {@code abort} and
 * {@code get}, with the value {@code [transaction state]}. The file {@code bank.edn} has {@code transfer} with
 * {@code :from}, {@code :to} and {@code :amount} in cents, and {@code read} of all balances.
 */
@NullMarked
package dev.concordat.verification.chaos.oracle;

import org.jspecify.annotations.NullMarked;
