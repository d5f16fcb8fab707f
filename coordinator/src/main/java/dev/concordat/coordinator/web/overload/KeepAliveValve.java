package dev.concordat.coordinator.web.overload;

import jakarta.servlet.ServletException;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.springframework.http.HttpStatus;

/** Marks the responses after which {@link KeepAliveProtocol} keeps the connection open. */
public final class KeepAliveValve extends ValveBase {

    public KeepAliveValve() {
        super(true);
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        getNext().invoke(request, response);
        if (response.getStatus() == HttpStatus.SERVICE_UNAVAILABLE.value()
                && !response.isCommitted()
                && response.getContentWritten() > 0
                && !request.isAsync()) {
            response.getCoyoteResponse().setStatus(KeepAliveProtocol.KEEP_ALIVE_STATUS);
        }
    }
}
