package dev.concordat.participant.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DaemonThreadsTest {

    @Test
    void threadInheritsTheClassLoaderButNoThreadLocals() throws Exception {
        ThreadLocal<String> local = new InheritableThreadLocal<>();
        ClassLoader application = new ClassLoader() {};
        FutureTask<List<Object>> child = new FutureTask<>(() ->
                List.of(Optional.ofNullable(local.get()), Thread.currentThread().getContextClassLoader()));
        Thread parent = new Thread(() -> {
            local.set("of the caller");
            DaemonThreads.start("child", child);
        });
        parent.setContextClassLoader(application);
        parent.start();

        assertThat(child.get(1, TimeUnit.MINUTES)).containsExactly(Optional.empty(), application);
    }
}
