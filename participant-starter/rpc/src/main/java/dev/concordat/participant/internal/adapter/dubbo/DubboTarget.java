package dev.concordat.participant.internal.adapter.dubbo;

import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.CallTarget;
import java.net.URI;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.stream.StreamObserver;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.support.RpcUtils;

/** The provider and method of one attempt. */
record DubboTarget(URL provider, String service, String method) {

    static DubboTarget of(Invoker<?> provider, Invocation invocation) {
        URL url = provider.getUrl();
        String service = Objects.requireNonNullElse(
                url.getServiceInterface(), provider.getInterface().getName());
        return new DubboTarget(url, service, RpcUtils.getMethodName(invocation));
    }

    /** Returns {@code dubbo://host:port/interface/method}, for every protocol. */
    URI address() {
        return at(provider.getAddress(), service + "/" + method);
    }

    /** A registry assigns the addresses, so the provider's application name and the interface count as hosts too. */
    boolean isExcludedFrom(CallOpener calls) {
        String application = provider.getRemoteApplication();
        return calls.isExcluded(address())
                || calls.isExcluded(at(service, method))
                || (application != null && calls.isExcluded(at(application, service + "/" + method)));
    }

    private static URI at(String host, String path) {
        return CallTarget.parse(CallTarget.DUBBO + "://" + host + "/" + path);
    }

    boolean isInJvm() {
        return "injvm".equals(provider.getProtocol());
    }

    /** Returns why the call cannot participate; {@code reference} is the consumer's URL. */
    Optional<String> obstacle(URL reference, Invocation invocation) {
        String cluster = clusterOf(reference);
        if (cluster.equals("broadcast") || cluster.equals("forking")) {
            return Optional.of("the cluster '" + cluster + "' sends it to several providers");
        }
        if (!reference.getMethodParameter(method, "merger", "").isEmpty()) {
            return Optional.of("its merger sends it to several providers");
        }
        if (RpcUtils.isOneway(provider, invocation)) {
            return Optional.of("a one-way call has no response for the provider's vote");
        }
        return isStream(invocation) ? Optional.of("a stream may outlast the transaction") : Optional.empty();
    }

    static String clusterOf(URL reference) {
        return reference.getParameter(CommonConstants.CLUSTER_KEY, "failover");
    }

    static boolean isStream(Invocation invocation) {
        Object[] arguments = invocation.getArguments();
        return arguments != null && Arrays.stream(arguments).anyMatch(StreamObserver.class::isInstance);
    }

    @Override
    public String toString() {
        return service + "." + method;
    }
}
