package dev.concordat.participant.conflicts;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.retry.TransientFailures;
import dev.concordat.participant.tcc.TccBranch;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.http.ResponseEntity;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.WebRequest;

/** A service that calls itself, and runs a test's work in each call. */
@SpringBootConfiguration
@EnableAutoConfiguration
@EnableResilientMethods
@Import({ConflictsApplication.Calls.class, ConflictsApplication.Methods.class})
class ConflictsApplication {

    /** The body of a failed call, with any status. */
    static final String ERROR = "error";

    @RestController
    static class Calls {
        private final List<Runnable> works = new CopyOnWriteArrayList<>();

        int add(Runnable work) {
            works.add(work);
            return works.size() - 1;
        }

        @PostMapping("/throwing/{work}")
        void run(@PathVariable int work) {
            works.get(work).run();
        }

        /** No exception leaves the controller. */
        @PostMapping("/catching/{work}")
        ResponseEntity<String> runAndCatch(@PathVariable int work, WebRequest request) {
            try {
                run(work);
                return ResponseEntity.ok().build();
            } catch (RuntimeException e) {
                return respond(request);
            }
        }

        @ExceptionHandler(RuntimeException.class)
        ResponseEntity<String> respond(WebRequest request) {
            return ResponseEntity.status(Integer.parseInt(String.valueOf(request.getParameter("status"))))
                    .body(ERROR);
        }
    }

    static class Methods {
        private volatile Runnable tryWork = () -> {};

        @Transactional
        public void local(Runnable work) {
            work.run();
        }

        @TccBranch(name = "reserve", cancel = "release")
        @Transactional
        public void reserve() {
            tryWork.run();
        }

        void release() {}

        void onTry(Runnable work) {
            tryWork = work;
        }

        @Retryable(predicate = TransientFailures.class, delay = 0)
        @GlobalTransactional
        public void retrying(Runnable work) {
            work.run();
        }
    }
}
