package dev.concordat.coordinator;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * JUnit extension that stops Awaitility from failing a waiting test for an uncaught exception in any thread. Tests run
 * concurrently and some break a log deliberately, so one test's exception must not fail another. JUnit loads the
 * extension through its service file.
 */
public final class OwnFailuresOnly implements BeforeAllCallback {

    @Override
    public void beforeAll(ExtensionContext context) {
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
    }
}
