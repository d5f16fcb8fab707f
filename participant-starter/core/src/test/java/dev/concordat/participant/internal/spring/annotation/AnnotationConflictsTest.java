package dev.concordat.participant.internal.spring.annotation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.Propagation;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.http.ResponseEntity;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class AnnotationConflictsTest {

    interface Declarations {
        @GlobalTransactional(saga = true, propagation = Propagation.SUPPORTS)
        void optionalSaga();

        @GlobalTransactional(snapshot = "bank", locks = "'a'")
        void lockingRead();

        @GlobalTransactional(idempotencyKey = "#id", propagation = Propagation.MANDATORY)
        void joiningKey();

        @GlobalTransactional(resume = "#id", propagation = Propagation.MANDATORY)
        void joiningResume();

        @GlobalTransactional(prepare = Prepare.ON_REQUEST, timeout = "1s", propagation = Propagation.MANDATORY)
        void joiningConversation();

        @GlobalTransactional(snapshot = "bank", tolerateLostCalls = true)
        void tolerantRead();

        @GlobalTransactional
        Mono<String> reactive();

        @GlobalTransactional(idempotencyKey = "#id +", locks = "'a", resume = "(")
        void malformed();

        @GlobalTransactional(idempotencyKey = "#id", locks = "'a'", timeout = "1s", propagation = Propagation.NEVER)
        void threeConflicts();

        @GlobalTransactional(idempotencyKey = "#typo", locks = "'a' + #p1.id")
        void misspelt(String id);

        @GlobalTransactional(locks = {"'id=' + #one", "T(java.util.Objects).toString(#two)", "{#id, #three}"})
        void misspeltInside(String id);

        @GlobalTransactional(locks = "'${prefix}' + #id")
        void placeholder(String id);

        @Idempotent
        @GlobalTransactional(timeout = "1s")
        void annotatedTwice(String id);

        @GlobalTransactional
        CompletableFuture<ResponseEntity<StreamingResponseBody>> download();
    }

    @Retention(RetentionPolicy.RUNTIME)
    @GlobalTransactional(idempotencyKey = "#p0")
    @interface Idempotent {}

    @Retention(RetentionPolicy.RUNTIME)
    @GlobalTransactional
    @interface Plain {}

    @Retention(RetentionPolicy.RUNTIME)
    @Plain
    @interface UseCase {}

    @UseCase
    @Idempotent
    static class AnnotatedTwice {}

    interface PlainOrders {
        @GlobalTransactional
        void place(String id);
    }

    interface KeyedOrders {
        @Idempotent
        void place(String id);
    }

    abstract static class TwoInterfaces implements PlainOrders, KeyedOrders {
        @Override
        public void place(String id) {}
    }

    abstract static class Overriding implements KeyedOrders {
        @Override
        @GlobalTransactional
        public void place(String id) {}
    }

    @GlobalTransactional(locks = "'a'", propagation = Propagation.NEVER)
    static class AnnotatedClass {}

    @GlobalTransactional
    static class ReactiveClass {
        @GlobalTransactional(locks = "customer")
        public void unquoted() {}

        public Flux<String> all() {
            return Flux.empty();
        }
    }

    @GlobalTransactional
    static class Usable {
        @GlobalTransactional(propagation = Propagation.SUPPORTS)
        public Mono<String> reactiveOutside() {
            return helper();
        }

        private Mono<String> helper() {
            return Mono.empty();
        }

        @GlobalTransactional(saga = true, idempotencyKey = "#id", locks = "'a'", timeout = "7d")
        public void saga(String id) {}

        @Idempotent
        @GlobalTransactional(idempotencyKey = "#p0", timeout = "1s")
        public void annotatedTwiceWithoutLoss(String id) {}

        public String getChannel() {
            return "web";
        }

        @GlobalTransactional(
                idempotencyKey = "#absent ?: #a0[0]",
                locks = {"channel", "#ids.![#root.channel + #this + empty]", "#first = #ids[0]", "#first"})
        public void expressions(String[] ids) {}

        @GlobalTransactional(snapshot = "bank", propagation = Propagation.MANDATORY)
        public void joiningRead() {}

        @GlobalTransactional(locks = "'a'", lockWait = "1s", propagation = Propagation.SUPPORTS)
        public void joiningLock() {}
    }

    @ParameterizedTest
    @CsvSource({
        "optionalSaga, saga = true is ignored",
        "lockingRead, takes no locks",
        "joiningKey, must begin",
        "joiningResume, cannot join",
        "joiningConversation, 'ignores [timeout, prepare]'",
        "reactive, returns a Mono",
        "misspelt, #typo is no parameter",
        "misspelt, #p1 is no parameter",
        "misspeltInside, #one is no parameter",
        "misspeltInside, #two is no parameter",
        "misspeltInside, #three is no parameter",
        "placeholder, placeholders are not resolved",
        "annotatedTwice, with its [idempotencyKey]",
        "download, responds with a StreamingResponseBody",
        "malformed, The idempotency key of",
        "malformed, The locks of",
        "malformed, The saga id of",
        "threeConflicts, need a global transaction",
        "threeConflicts, must begin",
        "threeConflicts, ignores [timeout]",
        "tolerantRead, ignores [tolerateLostCalls]"
    })
    void rejectsAConflict(String name, String problem) {
        assertThatThrownBy(() -> start(Declarations.class)).hasMessageContainingAll(name, problem);
    }

    @Test
    void stopsTheStartOnlyForAConflict() {
        start(Usable.class);

        assertThatThrownBy(() -> start(AnnotatedClass.class)).hasMessageContaining("AnnotatedClass");
        assertThatThrownBy(() -> start(ReactiveClass.class))
                .hasMessageContainingAll("returns a Flux", "customer is no property");
    }

    @Test
    void reportsAnIgnoredAnnotationUnlessASubtypeOverridesIt() {
        start(Overriding.class);

        assertThatThrownBy(() -> start(AnnotatedTwice.class)).hasMessageContaining("[idempotencyKey]");
        assertThatThrownBy(() -> start(TwoInterfaces.class)).hasMessageContaining("[idempotencyKey]");
    }

    @GlobalTransactional(timeout = "30")
    interface Unitless {
        @GlobalTransactional(locks = "'a'", lockWait = "5", awaitCompletion = "2")
        void bare();
    }

    interface WithUnits {
        @GlobalTransactional(timeout = "30ms", awaitCompletion = "0")
        void clear();
    }

    @Test
    void rejectsADurationWithoutAUnit() {
        start(WithUnits.class);

        assertThatThrownBy(() -> start(Unitless.class))
                .hasMessageContainingAll(
                        "timeout = \"30\" means 30 milliseconds",
                        "lockWait = \"5\" means 5 milliseconds",
                        "awaitCompletion = \"2\" means 2 milliseconds");
    }

    private static void start(Class<?> lazyBean) {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerBeanDefinition("bean", new RootBeanDefinition(lazyBean));
        new AnnotationVerifier(beans, true).afterSingletonsInstantiated();
    }
}
