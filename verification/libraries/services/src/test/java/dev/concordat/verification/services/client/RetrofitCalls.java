package dev.concordat.verification.services.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import okhttp3.OkHttpClient;
import okhttp3.ResponseBody;
import org.springframework.context.annotation.Bean;
import retrofit2.Call;
import retrofit2.HttpException;
import retrofit2.Response;
import retrofit2.Retrofit;
import retrofit2.http.POST;
import retrofit2.http.Url;

final class RetrofitCalls implements Calls {

    interface Api {
        @POST
        Call<ResponseBody> post(@Url URI url);

        @POST
        CompletableFuture<ResponseBody> enqueue(@Url URI url);
    }

    private final Api api;

    RetrofitCalls(OkHttpClient client) {
        api = new Retrofit.Builder()
                .client(client)
                .baseUrl("http://127.0.0.1")
                .build()
                .create(Api.class);
    }

    @Bean
    static OkHttpClient okHttpClient() {
        return new OkHttpClient.Builder().readTimeout(Duration.ZERO).build();
    }

    @Override
    public String call(URI url) {
        try {
            Response<ResponseBody> response = api.post(url).execute();
            if (!response.isSuccessful()) {
                throw withBody(new HttpException(response));
            }
            return response.body().string();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String chain(URI first, URI second) {
        try {
            return api.enqueue(first)
                    .thenCompose(response -> api.enqueue(second))
                    .join()
                    .string();
        } catch (CompletionException e) {
            if (e.getCause() instanceof HttpException failure) {
                throw new CompletionException(withBody(failure));
            }
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Retrofit's message has only the status, and the body tells which refusal it is. */
    private static HttpException withBody(HttpException failure) {
        try (ResponseBody body = failure.response().errorBody()) {
            failure.initCause(new IllegalStateException(body.string()));
            return failure;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
