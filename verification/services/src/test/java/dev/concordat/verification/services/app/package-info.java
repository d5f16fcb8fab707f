/** The generated application. It uses only the public API of release fd425c5c, so it also runs on that starter. */
package dev.concordat.verification.services.app;
