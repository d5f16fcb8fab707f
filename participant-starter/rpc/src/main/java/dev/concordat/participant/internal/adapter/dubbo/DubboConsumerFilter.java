package dev.concordat.participant.internal.adapter.dubbo;

import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.rpc.Filter;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;
import org.apache.dubbo.rpc.model.ModuleModel;

/** Sends each attempt of a consumer. It runs last, so that a call which another filter rejects gets no branch. */
@Activate(group = CommonConstants.CONSUMER, order = Integer.MAX_VALUE)
public final class DubboConsumerFilter implements Filter {

    private final DubboConsumer consumer;

    /** Dubbo creates one instance per module. */
    public DubboConsumerFilter(ModuleModel module) {
        consumer = new DubboConsumer(module);
    }

    @Override
    public Result invoke(Invoker<?> provider, Invocation invocation) {
        if (invocation.get(DubboAttempts.class) instanceof DubboAttempts attempts && !attempts.hasReturnedToCaller()) {
            return attempts.invoke(provider, invocation);
        }
        // A reference in a service mesh has no cluster, and a mock may call a provider after its cluster has failed.
        return consumer.isInert()
                ? provider.invoke(invocation)
                : new DubboCall(consumer, provider, invocation, attempts -> attempts.invoke(provider, invocation))
                        .invoke();
    }
}
