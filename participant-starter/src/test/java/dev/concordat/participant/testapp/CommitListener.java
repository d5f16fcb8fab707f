package dev.concordat.participant.testapp;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.springframework.stereotype.Component;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;

/** Records notes after their commit. */
@Component
public class CommitListener {

    private final List<String> received = new CopyOnWriteArrayList<>();
    private volatile CountDownLatch opened = new CountDownLatch(0);

    @TransactionalEventListener(phase = TransactionPhase.AFTER_COMMIT)
    public void on(Notes.NoteWritten event) {
        try {
            opened.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        received.add(event.text());
    }

    /** Blocks the listener from now on until the latch opens. */
    public void waitFor(CountDownLatch latch) {
        opened = latch;
    }

    public List<String> received() {
        return received;
    }
}
