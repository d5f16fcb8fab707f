package dev.concordat.verification.lines;

import dev.concordat.verification.bookshop.Branch;
import dev.concordat.verification.bookshop.Notices;
import dev.concordat.verification.bookshop.Sales;
import dev.concordat.verification.bookshop.Tenant;
import feign.FeignException;
import java.util.List;
import java.util.function.BiConsumer;

/** The work of one global transaction, with the rows that it leaves if it commits. */
@SuppressWarnings("ImmutableEnumChecker") // The lists and functions are immutable.
public enum Case {
    SEVERAL_DATABASES(Rows.ALL, Rows.NONE, (shop, book) -> {
        shop.sales().sell(book);
        shop.sales().take(book);
    }),
    TENANTS(List.of("tenant_a.receipt", "tenant_b.receipt"), Rows.NONE, (shop, book) -> {
        Tenant.during("a", () -> shop.sales().book(book));
        Tenant.during("b", () -> shop.sales().book(book));
    }),
    REST_CLIENT(Branch.With.REST_CLIENT),
    REST_TEMPLATE(Branch.With.REST_TEMPLATE),
    WEB_CLIENT(Branch.With.WEB_CLIENT),
    HTTP_INTERFACE(Branch.With.HTTP_INTERFACE),
    FEIGN(Branch.With.FEIGN),
    ASYNC_METHOD(Rows.USUAL, Rows.NONE, (shop, book) -> shop.notices()
            .sellMeanwhile(book)
            .join()),
    ASYNC_CALLEE(Rows.NONE, Rows.USUAL, (shop, book) -> shop.branch().sellLater(book)),
    REDIRECT(Rows.NONE, Rows.USUAL, (shop, book) -> shop.branch().sellAndFollow(book)),
    FAILED_CALL(Rows.USUAL, Rows.NONE, Case::sellDespiteAFailedCall);

    private final List<String> callerRows;
    private final List<String> calleeRows;
    private final BiConsumer<Shop, String> work;

    Case(Branch.With client) {
        this(Rows.USUAL, Rows.ALL, (shop, book) -> {
            shop.sales().sell(book);
            shop.branch().sell(book, client);
        });
    }

    Case(List<String> callerRows, List<String> calleeRows, BiConsumer<Shop, String> work) {
        this.callerRows = callerRows;
        this.calleeRows = calleeRows;
        this.work = work;
    }

    public List<String> callerRows() {
        return callerRows;
    }

    public List<String> calleeRows() {
        return calleeRows;
    }

    void run(Shop shop, String book) {
        work.accept(shop, book);
    }

    private static void sellDespiteAFailedCall(Shop shop, String book) {
        shop.sales().sell(book);
        try {
            shop.branch().sellInVain(book);
        } catch (FeignException.Conflict outOfStock) {
            return;
        }
        throw new AssertionError("The call did not fail");
    }

    record Shop(Sales sales, Branch branch, Notices notices) {}

    private static final class Rows {
        static final List<String> NONE = List.of();
        static final List<String> USUAL = List.of("usual.receipt", "usual.sale");
        static final List<String> ALL = List.of("usual.receipt", "usual.sale", "warehouse.receipt");
    }
}
