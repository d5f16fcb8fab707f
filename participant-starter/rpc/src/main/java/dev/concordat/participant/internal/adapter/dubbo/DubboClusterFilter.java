package dev.concordat.participant.internal.adapter.dubbo;

import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;
import org.apache.dubbo.rpc.cluster.filter.ClusterFilter;
import org.apache.dubbo.rpc.model.ModuleModel;

/** Starts each call of a consumer, above the cluster's retries and below the filter that adds the attachments of the thread. */
@Activate(group = CommonConstants.CONSUMER, order = Integer.MIN_VALUE + 1)
public final class DubboClusterFilter implements ClusterFilter {

    private final DubboConsumer consumer;

    /** Dubbo creates one instance per module. */
    public DubboClusterFilter(ModuleModel module) {
        consumer = new DubboConsumer(module);
    }

    @Override
    public Result invoke(Invoker<?> cluster, Invocation invocation) {
        return consumer.isInert()
                ? cluster.invoke(invocation)
                : new DubboCall(consumer, cluster, invocation, attempts -> cluster.invoke(invocation)).invoke();
    }
}
