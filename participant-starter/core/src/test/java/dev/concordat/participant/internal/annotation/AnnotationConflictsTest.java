package dev.concordat.participant.internal.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.internal.guard.StrictMode;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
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
    }

    @GlobalTransactional(locks = "'a'", propagation = Propagation.NEVER)
    static class AnnotatedClass {}

    static class Usable {
        @GlobalTransactional(saga = true, idempotencyKey = "#id", locks = "'a'", timeout = "7d")
        public void saga() {}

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
        "tolerantRead, ignores [tolerateLostCalls]"
    })
    void warnsOfAConflictAndRejectsItInStrictMode(String name, String problem, CapturedOutput output)
            throws NoSuchMethodException {
        Method method = Declarations.class.getMethod(name);

        start(Declarations.class, StrictMode.OFF);

        assertThat(output.getAll().lines()).anyMatch(line -> line.contains(name) && line.contains(problem));
        assertThatThrownBy(() -> new AnnotationConflicts(StrictMode.ON).check(method, name))
                .hasMessageContaining(problem);
    }

    @Test
    void strictModeStopsTheStartOnlyForAConflict() {
        start(Usable.class, StrictMode.ON);

        assertThatThrownBy(() -> start(AnnotatedClass.class, StrictMode.ON)).hasMessageContaining("AnnotatedClass");
    }

    private static void start(Class<?> lazyBean, StrictMode mode) {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerBeanDefinition("bean", new RootBeanDefinition(lazyBean));
        new AnnotationPlacement(beans, mode).afterSingletonsInstantiated();
    }
}
