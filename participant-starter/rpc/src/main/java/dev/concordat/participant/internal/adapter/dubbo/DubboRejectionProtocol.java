package dev.concordat.participant.internal.adapter.dubbo;

import java.util.List;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.common.utils.UrlUtils;
import org.apache.dubbo.rpc.Exporter;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Protocol;
import org.apache.dubbo.rpc.ProtocolServer;
import org.apache.dubbo.rpc.Result;
import org.apache.dubbo.rpc.RpcException;
import org.apache.dubbo.rpc.protocol.InvokerWrapper;

/**
 * Turns a {@link Rejection} into its result outside a provider's filter chain. Dubbo sends no attachments with a thrown exception.
 * A filter cannot return the result either: the chain would pass it to the listeners of all filters, even of those that have not
 * admitted the call, and the {@code executes} limit would free a place that was never taken.
 */
@Activate(order = DubboRejectionProtocol.AFTER_FILTER_WRAPPER)
public final class DubboRejectionProtocol implements Protocol {

    /** The wrapper that builds the chain has the order 100. */
    static final int AFTER_FILTER_WRAPPER = 101;

    private final Protocol delegate;

    /** Carries the response to a rejected call out of the filter chain. */
    static final class Rejection extends RpcException {

        private static final long serialVersionUID = 1L;

        private final transient Result result;

        Rejection(Throwable cause, Result result) {
            super(cause);
            this.result = result;
        }
    }

    /** Dubbo wraps each protocol in one instance. */
    public DubboRejectionProtocol(Protocol delegate) {
        this.delegate = delegate;
    }

    @Override
    public <T> Exporter<T> export(Invoker<T> chain) {
        return delegate.export(UrlUtils.isRegistry(chain.getUrl()) ? chain : new RespondingInvoker<>(chain));
    }

    @Override
    public <T> Invoker<T> refer(Class<T> type, URL url) {
        return delegate.refer(type, url);
    }

    @Override
    public int getDefaultPort() {
        return delegate.getDefaultPort();
    }

    @Override
    public List<ProtocolServer> getServers() {
        return delegate.getServers();
    }

    @Override
    public void destroy() {
        delegate.destroy();
    }

    private static final class RespondingInvoker<T> extends InvokerWrapper<T> {

        RespondingInvoker(Invoker<T> chain) {
            super(chain, chain.getUrl());
        }

        @Override
        public Result invoke(Invocation invocation) {
            try {
                return super.invoke(invocation);
            } catch (Rejection rejection) {
                return rejection.result;
            }
        }
    }
}
