package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.participant.tcc.TccContext;
import dev.concordat.participant.testapp.EmptyTransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Tests the startup checks of {@link TccBranch}, and its behaviour without a global transaction. */
class TccConfigurationTest {

    private final ApplicationContextRunner withoutManager = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(ResourceAutoConfiguration.class))
            .withPropertyValues("concordat.enabled=false");
    private final ApplicationContextRunner application =
            withoutManager.withBean(PlatformTransactionManager.class, EmptyTransactionManager::new);

    static class Cards {

        private final List<String> calls = new ArrayList<>();

        List<String> calls() {
            return calls;
        }

        @TccBranch(name = "charge", confirm = "capture", cancel = "refund", external = true)
        int charge(int cents) {
            calls.add("charge " + TccContext.current().idempotencyKey());
            return 100 / cents;
        }

        void capture(Integer cents, Number receipt) {
            calls.add("capture " + cents + " " + receipt);
        }

        void refund(int cents, @Nullable Integer receipt) {
            calls.add("refund " + cents + " " + receipt);
        }
    }

    static class SeataStyle {

        @TccBranch(name = "hold", confirm = "commit", cancel = "rollback")
        void hold() {}

        boolean commit() {
            return false;
        }

        void rollback() {}
    }

    static class StatusResult {

        @TccBranch(name = "hold", cancel = "rollback")
        void hold() {}

        int rollback() {
            return 500;
        }
    }

    @Test
    void disabledStarterAllowsATryOnAnyThread() {
        application.withBean(Cards.class).run(context -> {
            Cards cards = context.getBean(Cards.class);

            assertThat(CompletableFuture.supplyAsync(() -> cards.charge(4)).join())
                    .isEqualTo(25);
            assertThat(cards.calls()).endsWith("capture 4 25");
        });
    }

    @Test
    void handlerResultThatCouldHideAFailureStopsTheStart() {
        application
                .withBean(StatusResult.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("has the handler rollback, which returns int"));
    }

    @Test
    void falseFailsTheHandler() {
        application.withBean(SeataStyle.class).run(context -> {
            assertThatThrownBy(context.getBean(SeataStyle.class)::hold).hasMessageContaining("returned false");
        });
    }

    static class Handlers {
        void undo(String flight) {}

        void twice(String flight) {}

        void twice(String flight, int result) {}

        void withPrimitive(String flight, int result) {}

        void ofNumbers(List<Integer> seats) {}

        CompletableFuture<String> later(String flight) {
            return new CompletableFuture<>();
        }
    }

    static class MissingCancel extends Handlers {
        @TccBranch(name = "a", cancel = "absent")
        void reserve(String flight) {}
    }

    static class WrongConfirm extends Handlers {
        @TccBranch(name = "a", confirm = "withPrimitive", cancel = "undo")
        String reserve(String flight) {
            return flight;
        }
    }

    static class WrongGenerics extends Handlers {
        @TccBranch(name = "a", cancel = "ofNumbers")
        void reserve(List<String> seats) {}
    }

    static class Ambiguous extends Handlers {
        @TccBranch(name = "a", cancel = "twice")
        int reserve(String flight) {
            return 1;
        }
    }

    static class PrimitiveResult extends Handlers {
        @TccBranch(name = "a", cancel = "withPrimitive", external = true)
        int reserve(String flight) {
            return 1;
        }
    }

    static class Asynchronous extends Handlers {
        @TccBranch(name = "a", cancel = "later")
        void reserve(String flight) {}
    }

    static class Final extends Handlers {
        @TccBranch(name = "a", cancel = "undo")
        final void reserve(String flight) {}
    }

    static class Independent extends Handlers {
        @TccBranch(name = "a", cancel = "undo")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        void reserve(String flight) {}
    }

    static class GlobalHandler {
        @TccBranch(name = "a", cancel = "undo")
        void reserve(String flight) {}

        @GlobalTransactional
        void undo(String flight) {}
    }

    static class Unnamed extends Handlers {
        @TccBranch(name = "", cancel = "undo")
        void reserve(String flight) {}
    }

    static class SameName extends Handlers {
        @TccBranch(name = "a", cancel = "undo")
        void reserve(String flight) {}

        @TccBranch(name = "a", cancel = "undo")
        void book(String flight) {}
    }

    static Stream<Arguments> wrongDeclarations() {
        return Stream.of(
                arguments(MissingCancel.class, "cancel method 'absent', but its bean has no"),
                arguments(WrongConfirm.class, "confirm method 'withPrimitive', but its bean has no"),
                arguments(WrongGenerics.class, "cancel method 'ofNumbers', but its bean has no"),
                arguments(Ambiguous.class, "more than one"),
                arguments(PrimitiveResult.class, "takes a primitive"),
                arguments(Asynchronous.class, "later returns a CompletableFuture"),
                arguments(Final.class, "private, final or static"),
                arguments(Independent.class, "has a propagation"),
                arguments(GlobalHandler.class, "@GlobalTransactional has no effect"),
                arguments(Unnamed.class, "has the name ''"),
                arguments(SameName.class, "has the name 'a', as does"));
    }

    @ParameterizedTest
    @MethodSource("wrongDeclarations")
    void wrongDeclarationStopsTheStart(Class<?> bean, String problem) {
        application
                .withBean(bean)
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining(problem));
    }

    @Test
    void checksLazyBeansToo() {
        application
                .withBean("lazy", MissingCancel.class, MissingCancel::new, definition -> definition.setLazyInit(true))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("'absent'"));
    }

    @Test
    void missingTransactionManagerStopsTheStart() {
        withoutManager
                .withBean(Cards.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("has no transaction manager"));
    }

    @Test
    void confirmFollowsTheTryOutsideAGlobalTransaction() {
        application.withBean(Cards.class).run(context -> {
            Cards cards = context.getBean(Cards.class);

            assertThat(cards.charge(20)).isEqualTo(5);
            assertThat(cards.calls()).hasSize(2).endsWith("capture 20 5");
        });
    }

    @Test
    void failedExternalTryIsCancelledOutsideAGlobalTransaction() {
        application.withBean(Cards.class).run(context -> {
            Cards cards = context.getBean(Cards.class);

            assertThatThrownBy(() -> cards.charge(0)).isInstanceOf(ArithmeticException.class);
            assertThat(cards.calls()).hasSize(2).endsWith("refund 0 null");
        });
    }

    @Test
    void lazyBeanWhoseDefinitionHidesItsTryIsRejected() {
        ApplicationContextRunner hidden =
                application.withBean("cards", Object.class, Cards::new, definition -> definition.setLazyInit(true));

        hidden.run(context ->
                assertThatThrownBy(() -> context.getBean("cards")).hasStackTraceContaining("was not found at startup"));
    }
}
