package dev.concordat.verification.services.app;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.verification.services.plan.Plan;
import dev.concordat.verification.services.plan.Plan.Ending;
import dev.concordat.verification.services.plan.Plan.Feature;
import dev.concordat.verification.services.plan.Plan.Repeat;
import dev.concordat.verification.services.plan.Plan.Style;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Setting;
import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves the test's requests in the caller, and single steps in the callee. */
@RestController
record Endpoints(
        Surroundings surroundings,
        Actions actions,
        Interpreter interpreter,
        GlobalTransactionTemplate template,
        List<AnnotatedMethods> beans,
        Service service) {

    /** A plan with this timeout waits for it, and must abort wherever it expires. */
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(300);

    @PostMapping("/requests/{id}")
    ResponseEntity<String> request(@PathVariable int id) {
        Request request = surroundings.request(id);
        try {
            return ResponseEntity.ok(actions.render(run(id, request, actions.argument(request))));
        } catch (Exception e) {
            request.failure().complete(e instanceof InvocationTargetException ? e.getCause() : e);
            return ResponseEntity.internalServerError().build();
        }
    }

    @PostMapping("/steps/ping")
    String ping() {
        return "pong";
    }

    @PostMapping("/steps/{id}/{index}")
    String step(@PathVariable int id, @PathVariable int index) {
        Request request = surroundings.request(id);
        String result = actions.execute(request, request.plan().steps().get(index));
        request.hooks().afterRemoteStep(index);
        return result;
    }

    @PostMapping("/handlers/{id}")
    ResponseEntity<String> handle(@PathVariable int id) {
        try {
            return ResponseEntity.ok(surroundings.handler(id).call());
        } catch (Exception e) {
            return ResponseEntity.status(e instanceof RuntimeException ? 500 : 422)
                    .body(e.toString());
        }
    }

    private Receipt run(int id, Request request, Value argument) throws Exception {
        Callable<Receipt> body = () -> interpreter.run(id, argument);
        if (!request.global()) {
            return body.call();
        }
        if (request.plan().style() == Style.TEMPLATE) {
            return template.execute(options(request, argument), transaction -> body.call());
        }
        AnnotatedMethods bean = beans.get(request.variant() == Repeat.OTHER_BEAN ? 1 : 0);
        return (Receipt) AnnotatedMethods.find(request.plan(), prepare(request.plan()))
                .invoke(bean, new AnnotatedMethods.Call(request, body), argument);
    }

    private Prepare prepare(Plan plan) {
        if (plan.has(Feature.CONVERSATION)) {
            return Prepare.ON_REQUEST;
        }
        return service.has(Setting.EARLY_PREPARE) && !plan.has(Feature.SAGA) && !plan.has(Feature.CONSISTENT_READ)
                ? Prepare.ON_RETURN
                : Prepare.DEFAULT;
    }

    private GlobalTransactionOptions options(Request request, Value argument) {
        GlobalTransactionOptions options =
                GlobalTransactionOptions.DEFAULTS.withName("order").withPrepare(prepare(request.plan()));
        for (Feature feature : request.plan().features()) {
            options = switch (feature) {
                case LOCK -> options.withLocks(request.lock());
                case KEY ->
                    options.withIdempotencyKey(request.key(), argument)
                            .withTolerateUncomparedArguments(argument.customer() != null);
                case SAGA -> options.withSaga();
                case CONSISTENT_READ -> options.withSnapshot("caller", "callee");
                case CONVERSATION, ONE_PHASE, TCC, OUTBOX -> options;
            };
        }
        return request.plan().ending() == Ending.TIMEOUT ? options.withTimeout(SHORT_TIMEOUT) : options;
    }
}
