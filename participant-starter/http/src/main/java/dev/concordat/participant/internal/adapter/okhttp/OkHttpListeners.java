package dev.concordat.participant.internal.adapter.okhttp;

import java.io.IOException;
import java.util.function.Consumer;
import okhttp3.Call;
import okhttp3.EventListener;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;

/** Adds two actions to a client's event listeners. Only a listener runs on the thread that calls {@code enqueue}. */
record OkHttpListeners(EventListener.Factory delegate, Consumer<Call> onStart, Consumer<Call> onEnd)
        implements EventListener.Factory {

    @Override
    public EventListener create(Call call) {
        EventListener listener = delegate.create(call);
        if (listener.equals(EventListener.NONE)) {
            return new EventListener() {
                @Override
                public void callStart(Call started) {
                    onStart.accept(started);
                }

                @Override
                public void callEnd(Call ended) {
                    onEnd.accept(ended);
                }

                @Override
                public void callFailed(Call failed, IOException cause) {
                    onEnd.accept(failed);
                }
            };
        }
        // A proxy, because the events differ between OkHttp versions.
        ProxyFactory proxy = new ProxyFactory();
        proxy.setTargetClass(EventListener.class);
        proxy.addAdvice((MethodInterceptor) event -> {
            Object result = AopUtils.invokeJoinpointUsingReflection(listener, event.getMethod(), event.getArguments());
            switch (event.getMethod().getName()) {
                case "callStart" -> onStart.accept(call);
                case "callEnd", "callFailed" -> onEnd.accept(call);
                default -> {}
            }
            return result;
        });
        return (EventListener) proxy.getProxy(EventListener.class.getClassLoader());
    }
}
