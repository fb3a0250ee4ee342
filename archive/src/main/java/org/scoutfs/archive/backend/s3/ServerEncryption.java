package org.scoutfs.archive.backend.s3;

import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Asks the server to encrypt each object that is written. Some buckets refuse writes without that header.
 *
 * @param method null leaves it to the bucket
 * @param kmsKey null means the server's default key
 */
record ServerEncryption(@Nullable String method, @Nullable String kmsKey) implements ExecutionInterceptor {
    private static final String KMS = "aws:kms";
    private static final List<String> METHODS = List.of("AES256", KMS, "aws:kms:dsse");

    /** @throws IllegalArgumentException if the options are invalid; the message is for the user */
    static ServerEncryption of(@Nullable String given, @Nullable String kmsKey) {
        if (given == null && kmsKey == null) {
            return new ServerEncryption(null, null);
        }
        String method = given == null
                ? KMS
                : METHODS.stream()
                        .filter(given::equalsIgnoreCase)
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException(
                                "sse is '" + given + "', but must be one of " + String.join(", ", METHODS)));
        if (kmsKey != null && (!method.startsWith(KMS) || !kmsKey.matches("\\p{Graph}+"))) {
            throw new IllegalArgumentException(
                    "kms-key takes the id, alias or ARN of a key, and does not go with sse=AES256");
        }
        return new ServerEncryption(method, kmsKey);
    }

    @Override
    public SdkRequest modifyRequest(Context.ModifyRequest context, ExecutionAttributes attributes) {
        if (method == null) {
            return context.request();
        }
        return switch (context.request()) {
            case PutObjectRequest put ->
                put.toBuilder().serverSideEncryption(method).ssekmsKeyId(kmsKey).build();
            case CreateMultipartUploadRequest start ->
                start.toBuilder()
                        .serverSideEncryption(method)
                        .ssekmsKeyId(kmsKey)
                        .build();
            case CopyObjectRequest copy ->
                copy.toBuilder()
                        .serverSideEncryption(method)
                        .ssekmsKeyId(kmsKey)
                        .build();
            default -> context.request();
        };
    }
}
