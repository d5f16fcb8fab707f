package dev.concordat.sample.transfer;

import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.participant.tcc.TccContext;
import dev.concordat.sample.Money;
import dev.concordat.sample.ProblemException;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Stores an approval as a step of its saga, whose handlers record the outcome. Thread-safe. */
@Service
@Profile("approvals")
class ApprovalRecords {

    private final JdbcClient jdbc;

    ApprovalRecords(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    @TccBranch(name = "open-approval", confirm = "markApproved", cancel = "markCancelled")
    public void open(String id, String from, String to, long cents) {
        jdbc.sql("insert into approval (saga_id, debited, credited, amount_cents, status) values (?, ?, ?, ?, ?)")
                .params(id, from, to, cents, Approval.WAITING)
                .update();
    }

    void markApproved(String id, String from, String to, long cents) {
        close(id, "approved", null);
    }

    void markCancelled(String id, String from, String to, long cents) {
        CancelReason reason = TccContext.current().cancelReason();
        String status = switch (reason.kind()) {
            case REJECTED, OPERATOR -> "rejected";
            case EXPIRED -> "expired";
            default -> "failed";
        };
        close(id, status, reason.text());
    }

    private void close(String id, String status, @Nullable String reason) {
        jdbc.sql("update approval set status = ?, reason = ? where saga_id = ?")
                .param(status)
                .param(reason)
                .param(id)
                .update();
    }

    /**
     * Returns the stored approval.
     *
     * @throws ProblemException if there is none
     */
    @Transactional(readOnly = true)
    public Approval get(String id) {
        return jdbc.sql("select * from approval where saga_id = ?")
                .param(id)
                .query((row, number) -> new Approval(
                        id,
                        row.getString("debited"),
                        row.getString("credited"),
                        new Money(row.getLong("amount_cents")),
                        row.getString("status"),
                        row.getString("reason")))
                .optional()
                .orElseThrow(() -> new ProblemException(Problems.approvalUnknown(id)));
    }
}
