package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncConfigurer;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

@Timeout(60)
class ExcludedExecutorsTest {

    private final BranchScope scope = TestDefaults.scope(
            TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
            BranchRegistry.ofInitiator(new ParticipantName("shop"), false),
            Duration.ofMinutes(1),
            () -> 0);

    @EnableAsync
    static class Pools {

        @Bean({"audit", "auditAlias"})
        @Qualifier("auditQualifier")
        ThreadPoolTaskExecutor audit() {
            return new ThreadPoolTaskExecutor();
        }

        @Bean
        ThreadPoolTaskExecutor taskExecutor() {
            return new ThreadPoolTaskExecutor();
        }

        @Bean
        ExecutorService jdk() {
            return Executors.newSingleThreadExecutor();
        }
    }

    @Async("audit")
    static class Tasks {

        public CompletableFuture<Boolean> byClass() {
            return isOutside();
        }

        @Async("audit")
        public CompletableFuture<Boolean> byName() {
            return isOutside();
        }

        @Async("auditAlias")
        public CompletableFuture<Boolean> byAlias() {
            return isOutside();
        }

        @Async("auditQualifier")
        public CompletableFuture<Boolean> byQualifier() {
            return isOutside();
        }

        @Async("${pool}")
        public CompletableFuture<Boolean> byPlaceholder() {
            return isOutside();
        }

        @Async
        public CompletableFuture<Boolean> byDefault() {
            return isOutside();
        }

        @Async("jdk")
        public CompletableFuture<Boolean> onJdkPool() {
            return isOutside();
        }

        private static CompletableFuture<Boolean> isOutside() {
            return CompletableFuture.completedFuture(ThreadBinding.isOutside());
        }
    }

    record Configurer(ExecutorService jdk) implements AsyncConfigurer {

        @Override
        public Executor getAsyncExecutor() {
            return jdk;
        }
    }

    private static ApplicationContextRunner excluding(String name) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ThreadsAutoConfiguration.class))
                .withUserConfiguration(Pools.class, Tasks.class)
                .withPropertyValues("pool=audit", "concordat.threads.excluded-executors=" + name);
    }

    private List<String> tasksOutside(ApplicationContext context) {
        Tasks tasks = context.getBean(Tasks.class);
        ThreadPoolTaskExecutor audit = context.getBean("audit", ThreadPoolTaskExecutor.class);
        try (BranchScope.Binding bound = scope.bind()) {
            Map<String, CompletableFuture<Boolean>> results = Map.of(
                    "class", tasks.byClass(),
                    "name", tasks.byName(),
                    "alias", tasks.byAlias(),
                    "qualifier", tasks.byQualifier(),
                    "placeholder", tasks.byPlaceholder(),
                    "default", tasks.byDefault(),
                    "jdk", tasks.onJdkPool(),
                    "submitted", audit.submitCompletable(ThreadBinding::isOutside));
            return results.entrySet().stream()
                    .filter(result -> result.getValue().join())
                    .map(Map.Entry::getKey)
                    .toList();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "audit, class name alias qualifier placeholder submitted",
        "auditAlias, class name alias qualifier placeholder submitted",
        "taskExecutor, default",
        "'jdk,missing', jdk"
    })
    void onlyTasksOfTheExcludedExecutorRunOutside(String excluded, String tasks) {
        excluding(excluded)
                .run(context -> assertThat(tasksOutside(context)).containsExactlyInAnyOrder(tasks.split(" ")));
    }

    @Test
    void asyncConfigurerChoosesTheDefaultExecutor() {
        excluding("jdk")
                .withBean(Configurer.class)
                .run(context -> assertThat(tasksOutside(context)).containsExactlyInAnyOrder("default", "jdk"));
        excluding("taskExecutor")
                .withBean(Configurer.class)
                .run(context -> assertThat(tasksOutside(context)).isEmpty());
    }

    @Test
    void decisionDoesNotWaitForAnExcludedMethod() {
        excluding("audit").run(context -> {
            try (BranchScope.Binding bound = scope.bind()) {
                context.getBean(Tasks.class).byName().join();
            }

            assertThat(scope.tasks().wasAnySubmitted()).isFalse();
        });
    }
}
