package dev.concordat.verification.services.app;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.verification.services.plan.Plan;
import dev.concordat.verification.services.plan.Plan.Feature;
import dev.concordat.verification.services.plan.Plan.Style;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.concurrent.Callable;
import org.springframework.transaction.annotation.Transactional;

/** A method for each combination of annotation attributes that plans use. An argument may hold a detached entity. */
class AnnotatedMethods {

    /** The body is transient, so that it is not among the arguments that a key compares. */
    public static final class Call {
        public final String key;
        public final String lock;
        private final transient Callable<Receipt> body;

        Call(Request request, Callable<Receipt> body) {
            this.key = request.key();
            this.lock = request.lock();
            this.body = body;
        }
    }

    static Method find(Plan plan, Prepare prepare) {
        return Arrays.stream(AnnotatedMethods.class.getMethods())
                .filter(method -> matches(method, plan, prepare))
                .findFirst()
                .orElseThrow();
    }

    private static boolean matches(Method method, Plan plan, Prepare prepare) {
        GlobalTransactional global = method.getAnnotation(GlobalTransactional.class);
        return global != null
                && method.isAnnotationPresent(Transactional.class) == (plan.style() == Style.BOTH_ANNOTATIONS)
                && global.idempotencyKey().isEmpty() != plan.has(Feature.KEY)
                && (global.locks().length > 0) == plan.has(Feature.LOCK)
                && global.prepare() == prepare
                && global.saga() == plan.has(Feature.SAGA)
                && (global.snapshot().length > 0) == plan.has(Feature.CONSISTENT_READ);
    }

    @GlobalTransactional
    public Receipt global(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(idempotencyKey = "#call.key", tolerateUncomparedArguments = true)
    public Receipt globalWithKey(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(locks = "#call.lock")
    public Receipt globalWithLock(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(prepare = Prepare.ON_REQUEST)
    public Receipt globalWithConversation(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(saga = true)
    public Receipt globalWithSaga(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(idempotencyKey = "#call.key", tolerateUncomparedArguments = true, locks = "#call.lock")
    public Receipt globalWithKeyAndLock(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(idempotencyKey = "#call.key", tolerateUncomparedArguments = true, prepare = Prepare.ON_REQUEST)
    public Receipt globalWithKeyAndConversation(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(idempotencyKey = "#call.key", tolerateUncomparedArguments = true, saga = true)
    public Receipt globalWithKeyAndSaga(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(locks = "#call.lock", prepare = Prepare.ON_REQUEST)
    public Receipt globalWithLockAndConversation(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(locks = "#call.lock", saga = true)
    public Receipt globalWithLockAndSaga(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(prepare = Prepare.ON_REQUEST, saga = true)
    public Receipt globalWithConversationAndSaga(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(snapshot = {"caller", "callee"})
    public Receipt globalWithSnapshot(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional
    @Transactional
    public Receipt both(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(idempotencyKey = "#call.key", tolerateUncomparedArguments = true)
    @Transactional
    public Receipt bothWithKey(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(locks = "#call.lock")
    @Transactional
    public Receipt bothWithLock(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(idempotencyKey = "#call.key", tolerateUncomparedArguments = true, locks = "#call.lock")
    @Transactional
    public Receipt bothWithKeyAndLock(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(prepare = Prepare.ON_RETURN)
    public Receipt earlyGlobal(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(idempotencyKey = "#call.key", tolerateUncomparedArguments = true, prepare = Prepare.ON_RETURN)
    public Receipt earlyGlobalWithKey(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(locks = "#call.lock", prepare = Prepare.ON_RETURN)
    public Receipt earlyGlobalWithLock(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(
            idempotencyKey = "#call.key",
            tolerateUncomparedArguments = true,
            locks = "#call.lock",
            prepare = Prepare.ON_RETURN)
    public Receipt earlyGlobalWithKeyAndLock(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(prepare = Prepare.ON_RETURN)
    @Transactional
    public Receipt earlyBoth(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(idempotencyKey = "#call.key", tolerateUncomparedArguments = true, prepare = Prepare.ON_RETURN)
    @Transactional
    public Receipt earlyBothWithKey(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(locks = "#call.lock", prepare = Prepare.ON_RETURN)
    @Transactional
    public Receipt earlyBothWithLock(Call call, Value argument) throws Exception {
        return call.body.call();
    }

    @GlobalTransactional(
            idempotencyKey = "#call.key",
            tolerateUncomparedArguments = true,
            locks = "#call.lock",
            prepare = Prepare.ON_RETURN)
    @Transactional
    public Receipt earlyBothWithKeyAndLock(Call call, Value argument) throws Exception {
        return call.body.call();
    }
}
