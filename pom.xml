<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <groupId>org.scoutfs</groupId>
    <artifactId>scoutfs-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <packaging>pom</packaging>

    <name>ScoutFS for the JVM</name>
    <description>A clustered POSIX file system for large archives, in user space</description>
    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
        </license>
    </licenses>

    <modules>
        <module>bom</module>
        <module>core</module>
        <module>nio</module>
        <module>hadoop</module>
        <module>fuse</module>
        <module>common</module>
        <module>tape</module>
        <module>archive</module>
        <module>app</module>
        <module>bench</module>
        <module>build/skipped-tests</module>
    </modules>

    <properties>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <!-- Same input, same jar: entries carry this date and not the time of the build. -->
        <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

        <jdk.range>[25,)</jdk.range>
        <maven.compiler.release>25</maven.compiler.release>

        <archunit.version>1.5.0</archunit.version>
        <assertj.version>3.27.7</assertj.version>
        <awaitility.version>4.3.0</awaitility.version>
        <jagged.version>1.0.0</jagged.version>
        <tomlj.version>2.2.0</tomlj.version>
        <roaringbitmap.version>1.6.30</roaringbitmap.version>
        <awssdk.version>2.59.7</awssdk.version>
        <commons-io.version>2.22.0</commons-io.version>
        <errorprone.version>2.52.0</errorprone.version>
        <hadoop.version>3.5.0</hadoop.version>
        <hdrhistogram.version>2.2.2</hdrhistogram.version>
        <jackson.version>3.2.4</jackson.version>
        <jackson-jr.version>3.2.1</jackson-jr.version>
        <jazzer.version>0.30.0</jazzer.version>
        <jmh.version>1.37</jmh.version>
        <jspecify.version>1.0.1</jspecify.version>
        <junit.version>6.1.3</junit.version>
        <logback.version>1.5.38</logback.version>
        <nullaway.version>0.14.3</nullaway.version>
        <palantir-java-format.version>2.103.0</palantir-java-format.version>
        <picocli.version>4.7.7</picocli.version>
        <s3proxy.version>2.6.0</s3proxy.version>
        <slf4j.version>2.0.17</slf4j.version>

        <!-- Except with Error Prone in core, javac ends before the JVM's second compiler has paid for itself. -->
        <javac.jit-level>1</javac.jit-level>

        <!-- Every lint but three:
             processing: complains about annotations that no processor claims, which is normal for most of ours;
             restricted: warns at each native memory call; org.scoutfs is native memory throughout, and the launcher
                         grants access once with enable-native-access;
             this-escape: needed where a constructor starts its own thread or registers itself, and Error Prone covers
                         the dangerous cases with fewer false alarms. -->
        <lint>-Xlint:all,-processing,-restricted,-this-escape</lint>

        <!-- Error Prone on main and test sources alike. Its warnings fail the build through -Werror.
             Off, with the reason:
             MissingSummary: asks for a summary sentence in each Javadoc; reviewers judge that better;
             OperatorPrecedence: wants parentheses in a & b | c, which every second line about modes and flags has;
             StringSplitter: wants Guava's Splitter;
             ArrayRecordComponent: names and values are bytes, handed over and never compared;
             ThreadPriorityCheck: yields stand in short spins only. -->
        <errorprone.checks>-XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/.* -Xep:MissingSummary:OFF -Xep:OperatorPrecedence:OFF -Xep:StringSplitter:OFF -Xep:ArrayRecordComponent:OFF -Xep:ThreadPriorityCheck:OFF ${unused.android} ${unused.injection} ${unused.guava} ${unused.protobuf} ${unused.test-libraries} ${unused.own-plugins}</errorprone.checks>
        <!-- Checks for libraries that no source here uses. They cannot find anything, but each is called for the whole syntax tree. -->
        <unused.android>-Xep:BundleDeserializationCast:OFF -Xep:FragmentInjection:OFF -Xep:FragmentNotInstantiable:OFF -Xep:IsLoggableTagLength:OFF -Xep:MislabeledAndroidString:OFF -Xep:OutlineNone:OFF -Xep:ParcelableCreator:OFF -Xep:RectIntersectReturnValueIgnored:OFF -Xep:RobolectricShadowDirectlyOn:OFF -Xep:SwigMemoryLeak:OFF -Xep:WakelockReleasedDangerously:OFF</unused.android>
        <unused.injection>-Xep:AndroidInjectionBeforeSuper:OFF -Xep:AssistedInjectAndInjectOnSameConstructor:OFF -Xep:CloseableProvides:OFF -Xep:DaggerProvidesNull:OFF -Xep:EmptySetMultibindingContributions:OFF -Xep:GuiceAssistedInjectScoping:OFF -Xep:GuiceAssistedParameters:OFF -Xep:GuiceInjectOnFinalField:OFF -Xep:GuiceNestedCombine:OFF -Xep:InjectInvalidTargetingOnScopingAnnotation:OFF -Xep:InjectMoreThanOneScopeAnnotationOnClass:OFF -Xep:InjectOnConstructorOfAbstractClass:OFF -Xep:InjectOnMemberAndConstructor:OFF -Xep:InjectScopeAnnotationOnInterfaceOrAbstractClass:OFF -Xep:InjectedConstructorAnnotations:OFF -Xep:JavaxInjectOnAbstractMethod:OFF -Xep:JavaxInjectOnFinalField:OFF -Xep:MisplacedScopeAnnotations:OFF -Xep:MoreThanOneInjectableConstructor:OFF -Xep:OverlappingQualifierAndScopeAnnotation:OFF -Xep:OverridesGuiceInjectableMethod:OFF -Xep:OverridesJavaxInjectableMethod:OFF -Xep:ProvidesMethodOutsideOfModule:OFF -Xep:QualifierOrScopeOnInjectMethod:OFF -Xep:UnnecessaryAssignment:OFF -Xep:UnnecessaryQualifier:OFF -Xep:UseBinds:OFF</unused.injection>
        <unused.guava>-Xep:AsyncCallableReturnsNull:OFF -Xep:AsyncFunctionReturnsNull:OFF -Xep:AutoValueBoxedValues:OFF -Xep:AutoValueBuilderDefaultsInConstructor:OFF -Xep:AutoValueConstructorOrderChecker:OFF -Xep:AutoValueFinalMethods:OFF -Xep:AutoValueImmutableFields:OFF -Xep:AutoValueSubclassLeaked:OFF -Xep:CacheLoaderNull:OFF -Xep:CheckNotNullMultipleTimes:OFF -Xep:DoNotMockAutoValue:OFF -Xep:ExpensiveLenientFormatString:OFF -Xep:FloggerArgumentToString:OFF -Xep:FloggerFormatString:OFF -Xep:FloggerLogString:OFF -Xep:FloggerLogVarargs:OFF -Xep:FloggerPerWithoutRateLimit:OFF -Xep:FloggerSplitLogStatement:OFF -Xep:FloggerStringConcatenation:OFF -Xep:FutureTransformAsync:OFF -Xep:FuturesGetCheckedIllegalExceptionType:OFF -Xep:FuzzyEqualsShouldNotBeUsedInEqualsMethod:OFF -Xep:JodaConstructors:OFF -Xep:JodaDateTimeConstants:OFF -Xep:JodaDurationWithMillis:OFF -Xep:JodaInstantWithMillis:OFF -Xep:JodaNewPeriod:OFF -Xep:JodaPlusMinusLong:OFF -Xep:JodaTimeConverterManager:OFF -Xep:JodaToSelf:OFF -Xep:JodaWithDurationAddedLong:OFF -Xep:LenientFormatStringValidation:OFF -Xep:MultimapKeys:OFF -Xep:PreconditionsCheckNotNullRepeated:OFF -Xep:PreconditionsInvalidPlaceholder:OFF -Xep:RxReturnValueIgnored:OFF -Xep:ThrowIfUncheckedKnownChecked:OFF -Xep:ThrowIfUncheckedKnownUnchecked:OFF</unused.guava>
        <unused.protobuf>-Xep:AvoidValueSetter:OFF -Xep:IgnoredPureGetter:OFF -Xep:LiteByteStringUtf8:OFF -Xep:LiteEnumValueOf:OFF -Xep:LiteProtoToString:OFF -Xep:MixedDescriptors:OFF -Xep:PrivateSecurityContractProtoAccess:OFF -Xep:ProtoBuilderReturnValueIgnored:OFF -Xep:ProtoDurationGetSecondsGetNano:OFF -Xep:ProtoStringFieldReferenceEquality:OFF -Xep:ProtoTimestampGetSecondsGetNano:OFF -Xep:ProtoTruthMixedDescriptors:OFF -Xep:ProtocolBufferOrdinal:OFF -Xep:RedundantSetterCall:OFF -Xep:SetUnrecognized:OFF -Xep:UnnecessaryCopy:OFF -Xep:WrongOneof:OFF</unused.protobuf>
        <unused.test-libraries>-Xep:ChainedAssertionLosesContext:OFF -Xep:DirectInvocationOnMock:OFF -Xep:DoNotMock:OFF -Xep:ExtendingJUnitAssert:OFF -Xep:JUnit3FloatingPointComparisonWithoutDelta:OFF -Xep:JUnit3TestNotRun:OFF -Xep:JUnit4ClassAnnotationNonStatic:OFF -Xep:JUnit4ClassUsedInJUnit3:OFF -Xep:JUnit4EmptyMethods:OFF -Xep:JUnit4SetUpNotRun:OFF -Xep:JUnit4TearDownNotRun:OFF -Xep:JUnit4TestNotRun:OFF -Xep:JUnit4TestsNotRunWithinEnclosed:OFF -Xep:JUnitAmbiguousTestClass:OFF -Xep:JUnitParameterMethodNotFound:OFF -Xep:MissingTestCall:OFF -Xep:MockIllegalThrows:OFF -Xep:MockNotUsedInProduction:OFF -Xep:MockitoUsage:OFF -Xep:ParametersButNotParameterized:OFF -Xep:RuleNotRun:OFF -Xep:ShouldHaveEvenArgs:OFF -Xep:StaticMockMember:OFF -Xep:TestParametersNotInitialized:OFF -Xep:TheoryButNoTheories:OFF -Xep:TruthAssertExpected:OFF -Xep:TruthConstantAsserts:OFF -Xep:TruthGetOrDefault:OFF -Xep:TruthIncompatibleType:OFF</unused.test-libraries>
        <unused.own-plugins>-Xep:ASTHelpersSuggestions:OFF -Xep:BugPatternNaming:OFF -Xep:InjectOnBugCheckers:OFF -Xep:MemoizeConstantVisitorStateLookups:OFF -Xep:MisformattedTestData:OFF -Xep:MissingRefasterAnnotation:OFF -Xep:PreferInstanceofOverGetKind:OFF -Xep:TreeToString:OFF -Xep:UnnecessaryMethodInvocationMatcher:OFF</unused.own-plugins>
        <nullaway.checks>-Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=org.scoutfs -Xep:RequireExplicitNullMarking:ERROR</nullaway.checks>

        <!-- What every JVM that runs our tests is given. Huge pages, here and for the compiler: where page faults are expensive, as in many virtual
             machines, a quarter of the time goes into them. -->
        <test.jvm>-Xmx3g -XX:+UseSerialGC -XX:+UseTransparentHugePages --enable-native-access=ALL-UNNAMED --add-opens=java.base/java.lang=ALL-UNNAMED -Djunit.jupiter.extensions.autodetection.enabled=true -Dslf4j.internal.verbosity=ERROR -Djava.io.tmpdir=/var/tmp</test.jvm>
        <!-- Integration tests and the daemons that they start live for seconds, so the second compiler costs more than it gives.
             Empty for long runs: -Dtest.short-lived= -->
        <test.short-lived>-XX:TieredStopAtLevel=1</test.short-lived>
        <!-- Commands hash contents, and only the second compiler uses the processor's SHA instructions, which are 13 times as fast.
             A limit of one node makes it leave all other methods to the first compiler. -->
        <test.commands>-XX:CompileCommand=quiet -XX:CompileCommand=MaxNodeLimit,*::*,1 -XX:CompileCommand=MaxNodeLimit,sun.security.provider.*::*,80000 -XX:CompileCommand=CompileThresholdScaling,sun.security.provider.DigestBase::*,0.05</test.commands>
        <!-- Without the second compiler, quick unit tests need a third less processor time, and a heap that begins large spares
             them collections. Those asked for by name have the JVM's defaults. -->
        <test.jit>-XX:TieredStopAtLevel=1 -Xms1g -Xmn512m</test.jit>
        <!-- Slow unit tests need the second compiler, but with its defaults it takes almost half of their processor time.
             Here it inlines less, and compiles only what is ten times as hot. -->
        <test.frugal-jit>-XX:MaxInlineLevel=4 -XX:FreqInlineSize=100 -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000</test.frugal-jit>
        <!-- For the commands and daemons that integration tests start; the tests' own JVMs have assertions on anyway.
             Empty for measurements: -Dtest.assertions= -->
        <test.assertions>-ea:org.scoutfs...</test.assertions>
        <!-- Free for the command line: mvn test -DargLine=-Dscoutfs.seed=42 -->
        <argLine/>
        <!-- Unit test classes that run at the same time, each in a JVM of its own. Quick tests seldom wait, and each JVM has to warm up. -->
        <test.forks>2</test.forks>
        <!-- Seconds for the unit tests of one module. 0 for long runs: -Dtest.timeout=0 -->
        <test.timeout>1200</test.timeout>

        <!-- The tiers of tests (CONTRIBUTING.md) as tag expressions. No test has the tag "off". -->
        <tier.quick>!slow &amp; !system &amp; !simulation</tier.quick>
        <tier.slow>off</tier.slow>
        <tier.system>off</tier.system>
        <tier.simulation>off</tier.simulation>
        <test.tiers>(${tier.quick}) | (${tier.slow}) | (${tier.system}) | (${tier.simulation})</test.tiers>
        <test.unit-tags>${test.tiers}</test.unit-tags>
        <test.integration-tags>${test.tiers}</test.integration-tags>
        <!-- Where the tests of this build record their skips for the module summary. -->
        <test.skips>${maven.multiModuleProjectDirectory}/target/skips/${maven.build.timestamp}</test.skips>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>org.scoutfs</groupId>
                <artifactId>scoutfs-core</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.scoutfs</groupId>
                <artifactId>scoutfs-core</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>org.scoutfs</groupId>
                <artifactId>scoutfs-nio</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.scoutfs</groupId>
                <artifactId>scoutfs-fuse</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.scoutfs</groupId>
                <artifactId>scoutfs-common</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.scoutfs</groupId>
                <artifactId>scoutfs-archive</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.scoutfs</groupId>
                <artifactId>scoutfs-archive</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>org.scoutfs</groupId>
                <artifactId>scoutfs-tape</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.scoutfs</groupId>
                <artifactId>scoutfs-tape</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>org.scoutfs</groupId>
                <artifactId>scoutfs-app</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>info.picocli</groupId>
                <artifactId>picocli</artifactId>
                <version>${picocli.version}</version>
            </dependency>
            <dependency>
                <groupId>commons-io</groupId>
                <artifactId>commons-io</artifactId>
                <version>${commons-io.version}</version>
            </dependency>
            <dependency>
                <groupId>tools.jackson.core</groupId>
                <artifactId>jackson-core</artifactId>
                <version>${jackson.version}</version>
            </dependency>
            <dependency>
                <groupId>tools.jackson.jr</groupId>
                <artifactId>jackson-jr-objects</artifactId>
                <version>${jackson-jr.version}</version>
            </dependency>
            <dependency>
                <groupId>org.slf4j</groupId>
                <artifactId>slf4j-api</artifactId>
                <version>${slf4j.version}</version>
            </dependency>
            <dependency>
                <groupId>org.slf4j</groupId>
                <artifactId>slf4j-jdk-platform-logging</artifactId>
                <version>${slf4j.version}</version>
            </dependency>
            <dependency>
                <groupId>ch.qos.logback</groupId>
                <artifactId>logback-classic</artifactId>
                <version>${logback.version}</version>
            </dependency>
            <dependency>
                <groupId>software.amazon.awssdk</groupId>
                <artifactId>s3</artifactId>
                <version>${awssdk.version}</version>
                <exclusions>
                    <!-- Ways to send requests that we do not use, with what they need. -->
                    <exclusion>
                        <groupId>software.amazon.awssdk</groupId>
                        <artifactId>netty-nio-client</artifactId>
                    </exclusion>
                    <exclusion>
                        <groupId>software.amazon.awssdk</groupId>
                        <artifactId>apache-client</artifactId>
                    </exclusion>
                </exclusions>
            </dependency>
            <dependency>
                <groupId>software.amazon.awssdk</groupId>
                <artifactId>apache5-client</artifactId>
                <version>${awssdk.version}</version>
            </dependency>
            <dependency>
                <groupId>com.exceptionfactory.jagged</groupId>
                <artifactId>jagged-x25519</artifactId>
                <version>${jagged.version}</version>
            </dependency>
            <dependency>
                <groupId>org.roaringbitmap</groupId>
                <artifactId>RoaringBitmap</artifactId>
                <version>${roaringbitmap.version}</version>
            </dependency>
            <dependency>
                <groupId>org.tomlj</groupId>
                <artifactId>tomlj</artifactId>
                <version>${tomlj.version}</version>
            </dependency>
            <dependency>
                <groupId>org.openjdk.jmh</groupId>
                <artifactId>jmh-core</artifactId>
                <version>${jmh.version}</version>
            </dependency>
            <dependency>
                <groupId>org.hdrhistogram</groupId>
                <artifactId>HdrHistogram</artifactId>
                <version>${hdrhistogram.version}</version>
            </dependency>
            <dependency>
                <groupId>com.tngtech.archunit</groupId>
                <artifactId>archunit</artifactId>
                <version>${archunit.version}</version>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>com.tngtech.archunit</groupId>
                <artifactId>archunit-junit5</artifactId>
                <version>${archunit.version}</version>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>com.code-intelligence</groupId>
                <artifactId>jazzer</artifactId>
                <version>${jazzer.version}</version>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>org.junit</groupId>
                <artifactId>junit-bom</artifactId>
                <version>${junit.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <dependencies>
        <!-- Annotations only: read by the compiler, absent at run time. -->
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
            <version>${jspecify.version}</version>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_annotations</artifactId>
            <version>${errorprone.version}</version>
            <scope>provided</scope>
        </dependency>

        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.assertj</groupId>
            <artifactId>assertj-core</artifactId>
            <version>${assertj.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
            <version>${awaitility.version}</version>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-clean-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-resources-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-install-plugin</artifactId>
                    <version>3.1.4</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-deploy-plugin</artifactId>
                    <version>3.1.4</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-dependency-plugin</artifactId>
                    <version>3.11.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-jar-plugin</artifactId>
                    <version>3.5.1</version>
                    <configuration>
                        <archive>
                            <addMavenDescriptor>false</addMavenDescriptor>
                            <manifest>
                                <!-- The command reads its version from there. -->
                                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
                            </manifest>
                        </archive>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.codehaus.mojo</groupId>
                    <artifactId>exec-maven-plugin</artifactId>
                    <version>3.6.3</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-compiler-plugin</artifactId>
                    <version>3.16.0</version>
                    <configuration>
                        <!-- The compiler is the selected JDK's own javac, not the one of Maven's JVM. -->
                        <fork>true</fork>
                        <parameters>true</parameters>
                        <showWarnings>true</showWarnings>
                        <compilerArgs>
                            <arg>-J-XX:TieredStopAtLevel=${javac.jit-level}</arg>
                            <arg>-J-Xms1g</arg>
                            <arg>-J-Xmn768m</arg>
                            <arg>-J-XX:+UseSerialGC</arg>
                            <arg>-J-XX:+UseTransparentHugePages</arg>
                            <arg>${lint}</arg>
                            <arg>-Werror</arg>
                        </compilerArgs>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-surefire-plugin</artifactId>
                    <version>3.6.1</version>
                    <configuration>
                        <argLine>${test.jvm} ${test.jit} ${argLine}</argLine>
                        <forkCount>${test.forks}</forkCount>
                        <reuseForks>true</reuseForks>
                        <!-- A test that hangs fails the build, with a dump of all threads among the reports. -->
                        <forkedProcessTimeoutInSeconds>${test.timeout}</forkedProcessTimeoutInSeconds>
                        <!-- The same everywhere; and as it happens, what takes long does not come last. -->
                        <runOrder>alphabetical</runOrder>
                        <trimStackTrace>false</trimStackTrace>
                        <groups>${test.unit-tags}</groups>
                        <redirectTestOutputToFile>true</redirectTestOutputToFile>
                        <systemPropertyVariables>
                            <test.skips>${test.skips}</test.skips>
                            <test.stderr>${project.build.directory}/test-stderr.txt</test.stderr>
                        </systemPropertyVariables>
                        <environmentVariables>
                            <!-- For users other than root, too: blkid, mkfs and others work on files. -->
                            <PATH>${env.PATH}:/usr/sbin:/sbin</PATH>
                            <LC_ALL>C.UTF-8</LC_ALL>
                        </environmentVariables>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-failsafe-plugin</artifactId>
                    <version>3.6.1</version>
                    <configuration>
                        <argLine>${test.jvm} ${test.short-lived} ${argLine}</argLine>
                        <!-- One of the two executions below has none of the tests that somebody asks for by name. -->
                        <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
                        <reuseForks>true</reuseForks>
                        <!-- The long tests that mostly wait then run beside others, and not by themselves at the end. -->
                        <runOrder>reversealphabetical</runOrder>
                        <trimStackTrace>false</trimStackTrace>
                        <redirectTestOutputToFile>true</redirectTestOutputToFile>
                        <systemPropertyVariables>
                            <test.skips>${test.skips}</test.skips>
                            <test.stderr>${project.build.directory}/test-stderr.txt</test.stderr>
                            <!-- Where the launcher is, for tests that start real processes. -->
                            <scoutfs.root>${maven.multiModuleProjectDirectory}</scoutfs.root>
                            <!-- As the launcher has it: the JVMs of commands and daemons start faster with their parsed classes. -->
                            <scoutfs.archive>${project.build.directory}/long.jsa</scoutfs.archive>
                        </systemPropertyVariables>
                        <environmentVariables>
                            <PATH>${env.PATH}:/usr/sbin:/sbin</PATH>
                            <LC_ALL>C.UTF-8</LC_ALL>
                            <SCOUTFS_JAVA_OPTS>${test.assertions} ${test.commands}</SCOUTFS_JAVA_OPTS>
                            <!-- Most live too briefly to gain by early compilation. One test waits until a daemon gives up. -->
                            <SCOUTFS_DAEMON_JAVA_OPTS>${test.assertions} ${test.short-lived} -XX:CompileThresholdScaling=1 -Dscoutfs.signal_seconds=30</SCOUTFS_DAEMON_JAVA_OPTS>
                        </environmentVariables>
                    </configuration>
                </plugin>
            </plugins>
        </pluginManagement>

        <plugins>
            <plugin>
                <!-- Finds JDK 25 on this machine, so that `mvn verify` works while `java` is an older one. Compiler, tests
                     and style check then run on it. -->
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-toolchains-plugin</artifactId>
                <version>3.3.0</version>
                <executions>
                    <execution>
                        <!-- Maven prints this id when the goal fails, which makes it the error message a person sees. -->
                        <id>no JDK 25 or newer in JAVA25_HOME, JAVA_HOME, ~/.m2/toolchains.xml, /usr/lib/jvm, /opt/java, ~/.sdkman, ~/.jdks: install JDK 25 or set JAVA25_HOME</id>
                        <goals>
                            <goal>select-jdk-toolchain</goal>
                        </goals>
                        <configuration>
                            <version>${jdk.range}</version>
                            <comparator>env,lts,version,vendor</comparator>
                            <!-- Select it also when Maven runs on it already: one way of building, not two. -->
                            <useJdk>Never</useJdk>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-clean-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- Failsafe adds to the summary that it finds, so one failure would fail all later builds. -->
                        <id>failsafe-summary</id>
                        <phase>pre-integration-test</phase>
                        <goals>
                            <goal>clean</goal>
                        </goals>
                        <configuration combine.self="override">
                            <excludeDefaultDirectories>true</excludeDefaultDirectories>
                            <filesets>
                                <fileset>
                                    <directory>${project.build.directory}/failsafe-reports</directory>
                                    <includes>
                                        <include>failsafe-summary.xml</include>
                                    </includes>
                                </fileset>
                            </filesets>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-failsafe-plugin</artifactId>
                <executions>
                    <execution>
                        <id>together</id>
                        <goals>
                            <goal>integration-test</goal>
                        </goals>
                        <configuration>
                            <forkCount>${test.forks}</forkCount>
                            <groups>(${test.integration-tags}) &amp; !alone</groups>
                        </configuration>
                    </execution>
                    <execution>
                        <!-- Those that measure how long something takes, or mount the volume of the reference and look who else has it. -->
                        <id>alone</id>
                        <goals>
                            <goal>integration-test</goal>
                            <goal>verify</goal>
                        </goals>
                        <configuration>
                            <forkCount>1</forkCount>
                            <groups>(${test.integration-tags}) &amp; alone</groups>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- The tests tagged "slow", instead of the quick ones. -->
            <id>full</id>
            <properties>
                <tier.quick>off</tier.quick>
                <tier.slow>slow &amp; !system</tier.slow>
                <test.forks>3</test.forks>
                <test.jit>${test.frugal-jit}</test.jit>
            </properties>
        </profile>
        <profile>
            <!-- The tests tagged "system", instead of the quick ones. -->
            <id>system</id>
            <properties>
                <tier.quick>off</tier.quick>
                <tier.system>system</tier.system>
                <test.forks>3</test.forks>
                <test.jit>${test.frugal-jit}</test.jit>
            </properties>
        </profile>
        <profile>
            <!-- The tests tagged "simulation", instead of the quick ones. -->
            <id>simulation</id>
            <properties>
                <tier.quick>off</tier.quick>
                <tier.simulation>simulation</tier.simulation>
                <test.jit>${test.frugal-jit}</test.jit>
                <test.timeout>2400</test.timeout>
            </properties>
        </profile>
        <profile>
            <!-- A test that is asked for by name runs whatever its tier. -->
            <id>named-unit-tests</id>
            <activation>
                <property>
                    <name>test</name>
                </property>
            </activation>
            <properties>
                <test.unit-tags>!off</test.unit-tags>
                <test.jit/>
            </properties>
        </profile>
        <profile>
            <!-- The same for -Dit.test. -->
            <id>named-integration-tests</id>
            <activation>
                <property>
                    <name>it.test</name>
                </property>
            </activation>
            <properties>
                <test.integration-tags>!off</test.integration-tags>
            </properties>
        </profile>
        <profile>
            <!-- The build of the launcher and of scripts. It has a folder of its own, so that it replaces no jar that a running test uses. -->
            <id>quick</id>
            <activation>
                <property>
                    <name>quick</name>
                </property>
            </activation>
            <build>
                <directory>${project.basedir}/target/quick</directory>
            </build>
        </profile>
        <profile>
            <!-- What those get who install the libraries (docs/embedding.md): jars that are modules, with sources and Javadoc. -->
            <id>library</id>
            <build>
                <directory>${project.basedir}/target/library</directory>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-clean-plugin</artifactId>
                        <executions>
                            <execution>
                                <!-- With a descriptor from last time, the classes would not compile. -->
                                <phase>initialize</phase>
                                <goals>
                                    <goal>clean</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-compiler-plugin</artifactId>
                        <executions>
                            <execution>
                                <!-- On its own, and not with the classes: compiler and tests of the usual build know no modules. -->
                                <id>module</id>
                                <phase>prepare-package</phase>
                                <goals>
                                    <goal>compile</goal>
                                </goals>
                                <configuration>
                                    <!-- Maven's own JVM, which may be older, reads it to make the jar. -->
                                    <release>11</release>
                                    <compileSourceRoots>
                                        <compileSourceRoot>${project.basedir}/src/module</compileSourceRoot>
                                    </compileSourceRoots>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-source-plugin</artifactId>
                        <version>3.4.0</version>
                        <executions>
                            <execution>
                                <goals>
                                    <goal>jar-no-fork</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-javadoc-plugin</artifactId>
                        <version>3.12.0</version>
                        <executions>
                            <execution>
                                <goals>
                                    <goal>jar</goal>
                                </goals>
                            </execution>
                        </executions>
                        <configuration>
                            <quiet>true</quiet>
                            <use>false</use>
                            <additionalJOptions>
                                <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                                <additionalJOption>-J-XX:+UseSerialGC</additionalJOption>
                            </additionalJOptions>
                            <!-- Our jars have names of modules but no descriptors: with those the tool finds no sources. -->
                            <legacyMode>true</legacyMode>
                            <!-- A slip in a comment is no reason to go without the library. -->
                            <doclint>none</doclint>
                            <!-- Nothing is looked up in the network: the tool knows the JDK's own pages. -->
                            <detectJavaApiLink>false</detectJavaApiLink>
                            <detectOfflineLinks>false</detectOfflineLinks>
                            <groups>
                                <group>
                                    <title>For programs</title>
                                    <packages>org.scoutfs.mount:org.scoutfs.vfs:org.scoutfs.host:org.scoutfs.nio:org.scoutfs.hadoop</packages>
                                </group>
                                <group>
                                    <title>The engine, which may change</title>
                                    <packages>org.scoutfs.*</packages>
                                </group>
                            </groups>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- The formatter alone: mvn -pl build/formatter verify -Dstyle=apply -->
            <id>formatter</id>
            <activation>
                <property>
                    <name>style</name>
                </property>
            </activation>
            <modules>
                <module>build/formatter</module>
            </modules>
        </profile>
        <profile>
            <!-- Error Prone, NullAway and the formatter, instead of the tests. This build has a folder of its own: Maven would not compile,
                 and so not check, the classes that another build has left. -->
            <id>checks</id>
            <modules>
                <module>build/formatter</module>
            </modules>
            <properties>
                <skipTests>true</skipTests>
                <skipITs>true</skipITs>
            </properties>
            <build>
                <directory>${project.basedir}/target/checks</directory>
                <pluginManagement>
                    <plugins>
                        <plugin>
                            <groupId>org.apache.maven.plugins</groupId>
                            <artifactId>maven-compiler-plugin</artifactId>
                            <configuration>
                                <annotationProcessorPaths combine.children="append">
                                    <path>
                                        <groupId>com.google.errorprone</groupId>
                                        <artifactId>error_prone_core</artifactId>
                                        <version>${errorprone.version}</version>
                                    </path>
                                    <path>
                                        <groupId>com.uber.nullaway</groupId>
                                        <artifactId>nullaway</artifactId>
                                        <version>${nullaway.version}</version>
                                    </path>
                                </annotationProcessorPaths>
                                <compilerArgs combine.children="append">
                                    <!-- Error Prone reads javac's own trees. -->
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                                    <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                                    <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                                    <arg>-XDcompilePolicy=simple</arg>
                                    <arg>--should-stop=ifError=FLOW</arg>
                                    <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                                </compilerArgs>
                            </configuration>
                            <executions>
                                <execution>
                                    <id>default-compile</id>
                                    <configuration>
                                        <compilerArgs combine.children="append">
                                            <arg>-Xplugin:ErrorProne ${errorprone.checks} ${nullaway.checks}</arg>
                                        </compilerArgs>
                                    </configuration>
                                </execution>
                                <execution>
                                    <!-- Tests pass null on purpose, fill fields in set-up methods, compute small numbers and compare identities. -->
                                    <id>default-testCompile</id>
                                    <configuration>
                                        <compilerArgs combine.children="append">
                                            <arg>-Xplugin:ErrorProne ${errorprone.checks} -Xep:NullAway:OFF -Xep:IntLongMath:OFF -Xep:NarrowCalculation:OFF -Xep:NonApiType:OFF -Xep:LockNotBeforeTry:OFF -Xep:ReferenceEquality:OFF -Xep:UnnecessaryLambda:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:ExposedPrivateType:OFF -Xep:StringConcatToTextBlock:OFF -Xep:StreamResourceLeak:OFF</arg>
                                        </compilerArgs>
                                    </configuration>
                                </execution>
                            </executions>
                        </plugin>
                    </plugins>
                </pluginManagement>
            </build>
        </profile>
    </profiles>
</project>
