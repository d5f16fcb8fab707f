package dev.concordat.verification.boot35.dubbo;

import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.rpc.BaseFilter;
import org.apache.dubbo.rpc.Filter;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;

/** Turns the exception for the item {@code hidden} into a result, as applications' exception filters do. */
@Activate(group = CommonConstants.PROVIDER)
public final class ErrorCodeFilter implements Filter, BaseFilter.Listener {

    @Override
    public Result invoke(Invoker<?> service, Invocation invocation) {
        return service.invoke(invocation);
    }

    @Override
    public void onResponse(Result result, Invoker<?> service, Invocation invocation) {
        if (result.hasException() && "hidden".equals(invocation.getArguments()[0])) {
            result.setException(null);
            result.setValue("code 17");
        }
    }

    @Override
    public void onError(Throwable failure, Invoker<?> service, Invocation invocation) {}
}
