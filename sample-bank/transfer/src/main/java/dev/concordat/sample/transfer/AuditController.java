package dev.concordat.sample.transfer;

import dev.concordat.participant.GlobalTransactionException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.sample.Money;
import dev.concordat.sample.PreparedBranches;
import dev.concordat.sample.Problem;
import dev.concordat.sample.ProblemException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClientException;

/**
 * Sums the balances of all banks. A plain read can see one half of a transfer before the other, so the sums are read
 * under locks in their own global transaction. If an account stays locked by a transfer in doubt, they are read
 * without locks.
 */
@RestController
class AuditController {

    private static final String NONE = "none";

    private final GlobalTransactionTemplate globalTemplate;
    private final GlobalTransactionOptions options;
    private final Banks banks;
    private final TransferRepository transfers;
    private final PreparedBranches branches;
    private final EffectAuditor effects;

    AuditController(
            GlobalTransactionTemplate globalTemplate,
            TransferProperties properties,
            Banks banks,
            TransferRepository transfers,
            PreparedBranches branches,
            EffectAuditor effects) {
        this.globalTemplate = globalTemplate;
        this.options = GlobalTransactionOptions.DEFAULTS.withName("audit").withTimeout(properties.timeout());
        this.banks = banks;
        this.transfers = transfers;
        this.branches = branches;
        this.effects = effects;
    }

    /**
     * Serves the audit, which shows that no money was created or lost.
     *
     * @throws ProblemException if a bank is unreachable
     */
    @GetMapping("/audit")
    AuditView audit() {
        AtomicReference<String> auditTransaction = new AtomicReference<>(NONE);
        List<BankClient.BankAudit> sums = sums(auditTransaction);
        Money total = sum(sums.stream().map(BankClient.BankAudit::total).toList());
        Money initial =
                sum(sums.stream().map(BankClient.BankAudit::initialTotal).toList());
        return new AuditView(
                total,
                initial,
                total.equals(initial),
                countPrepared(auditTransaction.get()),
                transfers.count(),
                effects.fees().orElse(null),
                effects.events().orElse(null));
    }

    private List<BankClient.BankAudit> sums(AtomicReference<String> auditTransaction) {
        try {
            return globalTemplate.execute(options, transaction -> {
                auditTransaction.set(Objects.requireNonNull(transaction).id().value());
                return queryBanks(true, NONE);
            });
        } catch (RestClientException | GlobalTransactionException e) {
            return queryUnlocked(auditTransaction.get());
        }
    }

    /** Counts prepared transactions, except the audit's own branches, which may still be completing. */
    private long countPrepared(String auditTransaction) {
        return branches.countExcept(auditTransaction)
                + queryUnlocked(auditTransaction).stream()
                        .mapToLong(BankClient.BankAudit::prepared)
                        .sum();
    }

    private List<BankClient.BankAudit> queryUnlocked(String auditTransaction) {
        try {
            return queryBanks(false, auditTransaction);
        } catch (RestClientException e) {
            throw new ProblemException(new Problem(
                    HttpStatus.SERVICE_UNAVAILABLE,
                    "unavailable",
                    "Bank not available",
                    "A bank is unreachable; try again."));
        }
    }

    private List<BankClient.BankAudit> queryBanks(boolean locked, String except) {
        return banks.all().stream().map(bank -> bank.audit(locked, except)).toList();
    }

    private static Money sum(List<String> amounts) {
        return amounts.stream().map(Money::parse).reduce(new Money(0), Money::plus);
    }
}
