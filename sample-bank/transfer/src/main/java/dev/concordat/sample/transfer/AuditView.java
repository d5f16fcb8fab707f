package dev.concordat.sample.transfer;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.concordat.sample.Money;
import org.jspecify.annotations.Nullable;

/**
 * The result of an audit across all banks.
 *
 * @param total sum of the current balances
 * @param initialTotal sum of the opening balances
 * @param conserved whether the two sums are equal
 * @param prepared number of prepared transactions in all the sample's databases
 * @param transfers number of committed transfers
 * @param fees absent if no fees are charged
 * @param events absent if no events are published
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record AuditView(
        Money total,
        Money initialTotal,
        boolean conserved,
        long prepared,
        long transfers,
        EffectAuditor.@Nullable FeeAudit fees,
        EffectAuditor.@Nullable EventAudit events) {}
