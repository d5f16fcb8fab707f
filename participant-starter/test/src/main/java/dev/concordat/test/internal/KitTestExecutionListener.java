package dev.concordat.test.internal;

import dev.concordat.test.ConcordatTest;
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/** Checks and cleans up after each test of a {@link ConcordatTest} class, and explains common failures. */
final class KitTestExecutionListener extends AbstractTestExecutionListener {

    /** Before Spring's listeners, so that this one is the first to load the context. */
    @Override
    public int getOrder() {
        return 900;
    }

    @Override
    public void prepareTestInstance(TestContext test) {
        if (!isAnnotated(test)) {
            return;
        }
        try {
            test.getApplicationContext();
        } catch (IllegalStateException failure) {
            throw SetupDiagnostics.explain(failure)
                    .map(remedy -> new IllegalStateException(remedy, failure))
                    .orElse(failure);
        }
    }

    /** Runs before the test's own clean-up, which would wait for the locks of a prepared branch. */
    @Override
    public void afterTestExecution(TestContext test) {
        if (isActive(test)) {
            Throwable failure = test.getTestException();
            if (failure != null) {
                SetupDiagnostics.explain(failure)
                        .map(IllegalStateException::new)
                        .ifPresent(failure::addSuppressed);
            }
            verifyNothingLeft(test.getApplicationContext());
        }
    }

    @Override
    public void afterTestMethod(TestContext test) {
        if (isActive(test)) {
            try {
                verifyNothingLeft(test.getApplicationContext());
            } finally {
                test.getApplicationContext().getBean(DefaultTester.class).reset();
            }
        }
    }

    private static void verifyNothingLeft(ApplicationContext context) {
        try {
            context.getBean(UnfinishedBranches.class).verifyNone();
        } finally {
            context.getBeanProvider(OutboxRecorder.class).ifAvailable(OutboxRecorder::verifyNoneLeft);
        }
    }

    private static boolean isActive(TestContext test) {
        return isAnnotated(test) && test.hasApplicationContext();
    }

    private static boolean isAnnotated(TestContext test) {
        return TestContextAnnotationUtils.hasAnnotation(test.getTestClass(), ConcordatTest.class);
    }
}
