package dev.concordat.test.internal;

import dev.concordat.test.PublishedMessage;
import java.util.List;

/** The kit's view of the outbox, which may not be on the class path. */
interface RecordedMessages {

    /** Waits until the committed messages are published or failing, and returns those of this test. */
    List<PublishedMessage> published();

    /** Throws an {@link AssertionError} if committed messages stay unpublished, and deletes them. */
    void verifyNoneLeft();

    /** Forgets the messages of the test that has ended. */
    void reset();
}
