package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.scoutfs.testing.Needs;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * A real S3 server for tests, in a process of its own: S3Proxy, which keeps objects as files. Ports 24601 to 24620.
 * Buckets are directories. Or MinIO.
 */
public final class S3Server implements AutoCloseable {
    private static final int FIRST_PORT = 24_601;
    private static final int COUNT = 20;

    /** Set by the build. */
    private static final String PROGRAM = "scoutfs.s3proxy";

    private static final String LOG = "server.log";
    private static final String ACCESS_KEY = "tester";
    private static final String SECRET_KEY = "a secret of tests";

    private static S3Server shared;

    private final Path directory;
    private final int port;
    private final DatagramSocket claim;
    private final Process process;

    private S3Server(Path directory, int port, DatagramSocket claim, boolean minio) throws IOException {
        this.directory = directory;
        this.port = port;
        this.claim = claim;
        this.process = (minio ? minio() : s3proxy())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(LOG).toFile())
                .start();
    }

    private ProcessBuilder minio() {
        ProcessBuilder minio = new ProcessBuilder(
                "minio",
                "server",
                "--address",
                "127.0.0.1:" + port,
                "--certs-dir",
                directory.resolve("certs").toString(),
                directory.resolve("data").toString());
        minio.environment()
                .putAll(Map.of(
                        "MINIO_ROOT_USER",
                        ACCESS_KEY,
                        "MINIO_ROOT_PASSWORD",
                        SECRET_KEY,
                        "MINIO_KMS_SECRET_KEY",
                        "test:" + "A".repeat(43) + "=",
                        "MINIO_BROWSER",
                        "off",
                        "MINIO_UPDATE",
                        "off"));
        return minio;
    }

    private ProcessBuilder s3proxy() throws IOException {
        Path buckets = Files.createDirectories(directory.resolve("buckets"));
        Path settings = Files.writeString(
                directory.resolve("s3proxy.conf"), """
                    s3proxy.endpoint=http://127.0.0.1:%d
                    s3proxy.authorization=aws-v2-or-v4
                    s3proxy.identity=%s
                    s3proxy.credential=%s
                    s3proxy.ignore-unknown-headers=true
                    jclouds.provider=filesystem-nio2
                    jclouds.identity=unused
                    jclouds.credential=unused
                    jclouds.filesystem.basedir=%s
                    """.formatted(port, ACCESS_KEY, SECRET_KEY, buckets));
        return new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                System.getProperty(PROGRAM),
                "--properties",
                settings.toString());
    }

    /** @param directory for everything that it writes */
    public static S3Server start(Path directory) throws IOException {
        return start(directory, false);
    }

    /** Skips the test without MinIO. Its buckets come from {@link #createBucket}. */
    public static S3Server startMinio(Path directory) throws IOException {
        Needs.condaProgram("minio", "minio-server");
        return start(directory, true);
    }

    private static S3Server start(Path directory, boolean minio) throws IOException {
        for (int port = FIRST_PORT; port < FIRST_PORT + COUNT; port++) {
            DatagramSocket claim;
            try {
                // The same port of another protocol: whoever has that may use this one.
                claim = new DatagramSocket(port, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                continue;
            }
            S3Server server = new S3Server(directory, port, claim, minio);
            server.await();
            return server;
        }
        throw new IOException("all ports from " + FIRST_PORT + " are in use");
    }

    /** One for all tests of this JVM, which ends with it. */
    static synchronized S3Server shared() {
        if (shared == null) {
            try {
                Path directory = Files.createTempDirectory("scoutfs-s3-");
                S3Server server = start(directory);
                Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                    server.close();
                    deleteAll(directory);
                }));
                shared = server;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return shared;
    }

    private static void deleteAll(Path directory) {
        try (Stream<Path> all = Files.walk(directory)) {
            all.sorted(Comparator.reverseOrder()).forEach(path -> path.toFile().delete());
        } catch (IOException e) {
            // what is left is in the directory for temporary files
        }
    }

    private void await() {
        Awaitility.await()
                .pollInterval(20, TimeUnit.MILLISECONDS)
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> {
                    if (!process.isAlive()) {
                        throw new IOException("the S3 server has ended: " + Files.readString(directory.resolve(LOG)));
                    }
                    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                        return socket.isConnected();
                    } catch (IOException e) {
                        return false;
                    }
                });
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + port);
    }

    public String accessKey() {
        return ACCESS_KEY;
    }

    public String secretKey() {
        return SECRET_KEY;
    }

    /** What a process that uses the server has in its environment. It never looks for a role of this machine. */
    public Map<String, String> environment() {
        return Map.of(
                "AWS_ACCESS_KEY_ID",
                ACCESS_KEY,
                "AWS_SECRET_ACCESS_KEY",
                SECRET_KEY,
                "AWS_ENDPOINT_URL",
                endpoint().toString(),
                "AWS_EC2_METADATA_DISABLED",
                "true");
    }

    /** Makes a bucket with requests. */
    public void createBucket(String name, boolean versioned) {
        try (S3Client client = S3Client.builder()
                .region(Region.US_EAST_1)
                .endpointOverride(endpoint())
                .forcePathStyle(true)
                .addPlugin(LegacyMd5Plugin.create())
                .credentialsProvider(() -> AwsBasicCredentials.create(ACCESS_KEY, SECRET_KEY))
                .build()) {
            // MinIO listens before it is ready
            Awaitility.await()
                    .atMost(60, TimeUnit.SECONDS)
                    .ignoreException(S3Exception.class)
                    .until(() -> client.listBuckets().buckets() != null);
            client.createBucket(request -> request.bucket(name));
            if (versioned) {
                client.putBucketVersioning(request ->
                        request.bucket(name).versioningConfiguration(versioning -> versioning.status("Enabled")));
            }
        }
    }

    /** Makes a bucket of S3Proxy; its objects are files below. */
    public Path makeBucket(String name) {
        try {
            return Files.createDirectories(directory.resolve("buckets").resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        claim.close();
    }
}
