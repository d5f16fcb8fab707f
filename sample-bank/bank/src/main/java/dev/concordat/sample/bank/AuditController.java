package dev.concordat.sample.bank;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.sample.Money;
import dev.concordat.sample.PreparedBranches;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Serves this bank's totals for an audit across all banks. */
@RestController
class AuditController {

    private final Accounts accounts;
    private final PreparedBranches branches;

    AuditController(Accounts accounts, PreparedBranches branches) {
        this.accounts = accounts;
        this.branches = branches;
    }

    /**
     * Returns the totals. With {@code locked=true} and in a global transaction, they are consistent across all banks.
     * The audit's own transaction, given by {@code except}, is not counted as prepared.
     */
    @GetMapping("/audit")
    BankAudit audit(
            @RequestParam(defaultValue = "false") boolean locked, @RequestParam(defaultValue = "none") String except)
            throws Exception {
        // XA RECOVER is not work of the global transaction.
        long prepared = GlobalTransactionContext.outside(() -> branches.countExcept(except))
                .call();
        Totals totals = locked ? accounts.lockedTotals() : accounts.totals();
        return new BankAudit(totals.total(), totals.initialTotal(), prepared);
    }

    /** Returns the sum of all balances, without locks. In a consistent read, the starter selects the snapshot. */
    @GetMapping("/total")
    Totals total() {
        return accounts.totals();
    }

    /**
     * The totals of all accounts.
     *
     * @param total sum of the current balances
     * @param initialTotal sum of the opening balances
     * @param prepared number of prepared transactions in this bank's database
     */
    record BankAudit(Money total, Money initialTotal, long prepared) {}
}
