package dev.concordat.verification.probe;

import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.probe.Step.Store;
import dev.concordat.verification.tickets.Checkpoints;
import dev.concordat.verification.tickets.TicketShop;
import dev.concordat.verification.tickets.billing.Payments;
import dev.concordat.verification.tickets.sales.Loyalty;
import dev.concordat.verification.tickets.sales.Reservation;
import dev.concordat.verification.tickets.sales.Reservations;
import dev.concordat.verification.tickets.sales.Tickets;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Import;
import org.springframework.stereotype.Component;

/** Executes ticket operations. The reference of each row is its mark. */
@Component
@Import({TicketShop.class, TicketDriver.Moments.class})
class TicketDriver {

    private final Tickets tickets;
    private final Reservations reservations;
    private final Payments payments;
    private final Loyalty loyalty;

    TicketDriver(Tickets tickets, Reservations reservations, Payments payments, Loyalty loyalty) {
        this.tickets = tickets;
        this.reservations = reservations;
        this.payments = payments;
        this.loyalty = loyalty;
    }

    void execute(Step.Ticketing step, Service self, Unit unit, RunRecorder runRecorder, Runnable innerSteps) {
        Function<Store, String> marks = store -> runRecorder.write(unit, new Place(self, store));
        Function<Store, String> events =
                store -> String.join(" ", runRecorder.run(), marks.apply(store), self.name(), store.name());
        String mark = marks.apply(step.operation().store());
        switch (step.operation()) {
            case SELL -> tickets.sell(mark);
            case GIVE_AWAY -> tickets.giveAway(mark);
            case PAY -> tickets.pay(step.draft(), mark, innerSteps);
            case INVOICE -> payments.invoice(mark, events.apply(Store.SECOND));
            case RESERVE, RESERVE_SOLD_OUT -> reserve(mark, events.apply(Store.DEFAULT), null, !step.isHarmless());
            case RESERVE_WITH_INVOICE -> reserve(mark, events.apply(Store.SECOND), marks.apply(Store.SECOND), false);
            case AUTHORIZE -> payments.authorize(mark);
            case CHARGE -> payments.charge(mark);
            case CREDIT_UNDER_TRANSACTION_LOCK -> loyalty.creditUnderTransactionLock(mark);
            case TRY_UNDER_TRANSACTION_LOCK -> loyalty.tryUnderTransactionLock(mark);
            case CREDIT_UNDER_REGISTRY_LOCK -> loyalty.creditUnderRegistryLock(mark);
        }
    }

    private void reserve(String mark, String event, @Nullable String invoice, boolean soldOut) {
        reservations.reserve(new Reservation(mark, "reserved"), new Reservations.Options(event, invoice, soldOut));
    }

    /** Reports the shop's checkpoints as moments. */
    static class Moments implements Checkpoints {

        @Override
        public void tried(String mark) {
            Runs.reached(KillPoint.TCC_TRY, Journal.runOf(mark), mark);
        }

        @Override
        public void confirmed(String mark) {
            Runs.reached(KillPoint.TCC_CONFIRM, Journal.runOf(mark), mark);
        }

        @Override
        public void cancelled(String mark) {
            Runs.reached(KillPoint.TCC_CANCEL, Journal.runOf(mark), mark);
        }
    }
}
