/** The generated application. It uses only the public API of release 0.4, so it also runs on that starter. */
package dev.concordat.verification.services.app;
