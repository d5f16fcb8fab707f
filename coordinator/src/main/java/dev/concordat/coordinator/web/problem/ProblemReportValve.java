package dev.concordat.coordinator.web.problem;

import com.fasterxml.jackson.annotation.JsonInclude;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ErrorReportValve;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes problem responses for requests that Tomcat rejects before they reach the application, such as those with a
 * malformed URL. Tomcat instantiates it by class name, so it is public and has a no-argument constructor.
 */
public final class ProblemReportValve extends ErrorReportValve {

    private static final int FIRST_ERROR = 400;
    private static final String MALFORMED =
            "The URL or a header is malformed or too long. A URL cannot contain quotes, braces"
                    + " or spaces: if a transaction id is in quotes, remove them, as jq -r does.";

    private final JsonMapper mapper = JsonMapper.builder()
            .changeDefaultPropertyInclusion(always -> JsonInclude.Value.ALL_NON_NULL)
            .build();

    @Override
    protected void report(Request request, Response response, @Nullable Throwable failure) {
        int status = response.getStatus();
        if (status < FIRST_ERROR || response.getContentWritten() > 0 || !response.setErrorReported()) {
            return;
        }
        ProblemException problem = status == HttpServletResponse.SC_BAD_REQUEST
                ? Problem.INVALID_REQUEST.because(MALFORMED)
                : ProblemAdvice.ofStatus(status);
        try {
            HttpServletResponse servletResponse = response.getResponse();
            ProblemWriter.send(
                    problem, mapper.writeValueAsBytes(problem.view(null, new HistoryLink(false))), servletResponse);
        } catch (IOException | IllegalStateException e) {
            container.getLogger().debug("Could not send the problem response", e);
        }
    }
}
