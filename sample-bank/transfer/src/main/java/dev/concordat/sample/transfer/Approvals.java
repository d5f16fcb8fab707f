package dev.concordat.sample.transfer;

import dev.concordat.participant.GlobalTransaction;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.SagaOperations;
import dev.concordat.participant.SagaStatus;
import dev.concordat.participant.TurnFailure;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Service;

/** Transfers that wait for a person: each is a saga, which holds the funds until it is approved, rejected or expires. Thread-safe. */
@Service
@Profile("approvals")
class Approvals {

    private final ApprovalRecords records;
    private final BankGateway banks;
    private final Transfers transfers;
    private final SagaOperations sagas;

    Approvals(ApprovalRecords records, BankGateway banks, Transfers transfers, SagaOperations sagas) {
        this.records = records;
        this.banks = banks;
        this.transfers = transfers;
        this.sagas = sagas;
    }

    /** Holds the funds, and returns the id of the suspended saga. */
    @GlobalTransactional(name = "approval", saga = true, timeout = "${transfer.approval-timeout:3d}")
    public String request(TransferOrder order) {
        GlobalTransaction saga = GlobalTransactionContext.current().orElseThrow();
        records.open(
                saga.id().value(),
                order.from().toString(),
                order.to().toString(),
                order.amount().cents());
        banks.hold(order.from(), order.amount());
        return saga.suspend().value();
    }

    /** Moves the money and commits the saga. After a failure or a crash, the transfer waits again. */
    @GlobalTransactional(resume = "#id", onFailure = TurnFailure.SUSPEND)
    public void approve(String id) {
        transfers.transferHeld(records.get(id).order());
    }

    /** Aborts the saga, whose cancels release the funds and store the reason. */
    public void reject(String id, String reason) {
        sagas.abort(records.get(id).id(), reason);
    }

    /** Returns the stored outcome, or else what the coordinators know. */
    public Approval find(String id) {
        Approval stored = records.get(id);
        boolean busy = stored.status().equals(Approval.WAITING)
                && sagas.find(id)
                        .filter(saga -> saga.state() == SagaStatus.State.SUSPENDED)
                        .isEmpty();
        return busy ? stored.withStatus(Approval.PROCESSING) : stored;
    }
}
