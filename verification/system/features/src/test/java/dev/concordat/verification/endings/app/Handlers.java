package dev.concordat.verification.endings.app;

import dev.concordat.participant.BranchRefusedException;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.springframework.dao.DataAccessException;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Controller;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;

/** One route for each {@link Ending}, and the error pages. */
@Controller
class Handlers {

    private final JdbcTemplate jdbc;
    private final TransactionTemplate local;

    private static final class BusinessException extends RuntimeException {}

    Handlers(JdbcTemplate jdbc, TransactionTemplate local) {
        this.jdbc = jdbc;
        this.local = local;
    }

    private void write(String row) {
        local.executeWithoutResult(status -> jdbc.update("insert into item values (?)", row));
    }

    @RequestMapping("/RETURNS")
    @ResponseBody
    String returns(String row) {
        write(row);
        return "written";
    }

    @RequestMapping("/STATUS_WITH_REASON")
    @ResponseStatus(code = HttpStatus.CREATED, reason = "Reserved")
    void statusWithReason(String row) {
        write(row);
    }

    @RequestMapping("/SEND_ERROR_BEFORE_WRITE")
    void sendErrorBeforeWrite(String row, HttpServletResponse response) throws IOException {
        response.sendError(202);
        write(row);
    }

    @RequestMapping("/CLOSES_WRITER_BEFORE_WRITE")
    void closesWriterBeforeWrite(String row, HttpServletResponse response) throws IOException {
        try (PrintWriter writer = response.getWriter()) {
            writer.println("closed");
        }
        response.getWriter().print("ignored");
        write(row);
    }

    @RequestMapping("/FORWARD_VIEW")
    String forwardView(String row) {
        write(row);
        return "forward:/done";
    }

    @RequestMapping("/FORWARD_BEFORE_WRITE")
    void forwardBeforeWrite(String row, HttpServletRequest request, HttpServletResponse response)
            throws IOException, ServletException {
        request.getServletContext().getRequestDispatcher("/done").forward(request, response);
        write(row);
    }

    @RequestMapping("/FORWARD_TO_CALLABLE")
    String forwardToCallable() {
        return "forward:/CALLABLE";
    }

    @RequestMapping("/CALLABLE")
    @ResponseBody
    Callable<String> callable(String row) {
        return () -> returns(row);
    }

    @RequestMapping("/CALLABLE_WITH_FORWARD")
    Callable<String> callableWithForward(String row) {
        return () -> forwardView(row);
    }

    @RequestMapping("/HANDLED_WITH_200")
    void handledWith200(String row) {
        write(row);
        throw new BusinessException();
    }

    @RequestMapping("/REDIRECT_VIEW")
    String redirectView(String row) {
        write(row);
        return "redirect:/done";
    }

    @RequestMapping("/REDIRECT_BEFORE_WRITE")
    void redirectBeforeWrite(String row, HttpServletResponse response) throws IOException {
        response.sendRedirect("/done");
        write(row);
    }

    @RequestMapping("/THROWS")
    String fails(String row) {
        write(row);
        throw new IllegalStateException("planned");
    }

    @RequestMapping("/ROLLS_BACK")
    void rollsBack(String row) {
        local.executeWithoutResult(status -> fails(row));
    }

    @RequestMapping("/CALLABLE_THROWS")
    Callable<String> callableThrows(String row) {
        return () -> fails(row);
    }

    @RequestMapping("/FORWARD_TO_THROWS")
    String forwardToThrows() {
        return "forward:/THROWS";
    }

    @RequestMapping("/THROWS_AFTER_REDIRECT")
    void throwsAfterRedirect(String row, HttpServletResponse response) throws IOException {
        response.sendRedirect("/done");
        fails(row);
    }

    @RequestMapping("/RESPONDS_409")
    @ResponseBody
    @ResponseStatus(HttpStatus.CONFLICT)
    String responds409(String row) {
        return returns(row);
    }

    @RequestMapping("/SENDS_404")
    void sends404(String row, HttpServletResponse response) throws IOException {
        write(row);
        response.sendError(404);
    }

    @RequestMapping("/REFUSED_AFTER_REDIRECT")
    void refusedAfterRedirect(String row, HttpServletResponse response) throws IOException {
        response.sendRedirect("/done");
        jdbc.execute("commit");
        write(row);
    }

    @RequestMapping("/INVALID")
    void invalid(@RequestParam String missing) {
        write(missing);
    }

    @RequestMapping("/done")
    @ResponseBody
    String done() {
        return "done";
    }

    @RequestMapping("/latest")
    String readsAndRedirects() {
        return "redirect:/done?count=" + jdbc.queryForObject("select count(*) from item", Long.class);
    }

    @RequestMapping("/download")
    @ResponseBody
    StreamingResponseBody download(String row) {
        write(row);
        return out -> {
            byte[] megabyte = new byte[1_000_000];
            for (int i = 0; i < 400; i++) {
                out.write(megabyte);
            }
        };
    }

    @RequestMapping(path = "/error", params = "around=ERROR_PAGE_SUCCEEDS")
    @ResponseBody
    @ResponseStatus(HttpStatus.OK)
    String succeedingErrorPage() {
        return "sorry";
    }

    @RequestMapping(path = "/error", params = "around=ERROR_PAGE_REDIRECTS")
    String redirectingErrorPage() {
        return "redirect:/done";
    }

    @RequestMapping(path = "/error", params = "around=ERROR_PAGE_FAILS")
    @ResponseBody
    @ResponseStatus(HttpStatus.INTERNAL_SERVER_ERROR)
    String failingErrorPage() {
        return "sorry";
    }

    @ExceptionHandler({BusinessException.class, BranchRefusedException.class, DataAccessException.class})
    @ResponseBody
    String errorCode() {
        return "code 17";
    }
}
